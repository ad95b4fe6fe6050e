package pawl;

import java.util.concurrent.CompletableFuture;

/** The messages of one action. In a workflow its thread gives up the turn with the first message, and gets it back with the action's end. */
final class ActionExchange implements AutoCloseable {
  private final Run run;
  private final Turns turns; // null in a method
  private String key; // of the attempt that runs without the turn, or null
  private boolean finishes; // that try runs to its answer

  ActionExchange(Run run) {
    this.run = run;
    turns = run.turns;
  }

  /** Sends act or acted, and returns the answer: the key of the next attempt, or the action's end. */
  Message request(Message m) {
    if (turns == null) return Context.request(m).answer();
    var done = new CompletableFuture<Message>();
    var goOn = new CompletableFuture<Void>();
    done.whenComplete((answer, error) -> {
      if (error == null && answer.has("key")) {
        turns.beginTry();
        goOn.complete(null);
      } else {
        turns.queue(goOn);
      }
    });
    Reply reply = send(m.with("key", key), done);
    if (key == null) turns.pass();
    else turns.endTry();
    key = null;
    goOn.join();
    Message answer = reply.answer();
    key = answer.get("key");
    finishes = answer.has("finishes");
    return answer;
  }

  private Reply send(Message m, CompletableFuture<Message> done) {
    try {
      run.check();
      return run.link.request(m, run, done);
    } catch (AttemptOver unsent) {
      if (finishes) run.link.reportWhileParking(m, run);
      throw unsent;
    }
  }

  /** Sends an acted for which the engine requires no answer. A workflow still waits for one, unless the place of this end is certain. */
  Message report(Message acted) {
    if (turns == null) return run.report(acted.with("now", run.steady == null ? null : run.steady.advanceToPresent()));
    if (!turns.endTryIfAlone()) return request(acted);
    acted.with("key", key).with("now", run.replay.advance());
    key = null;
    Message end = run.report(acted);
    end.members().remove("key"); // in an answer it would permit another attempt
    return end;
  }

  /** Regains the turn after an attempt whose end could not be sent. */
  @Override
  public void close() {
    if (key == null) return;
    var turn = new CompletableFuture<Void>();
    turns.queue(turn);
    turns.endTry();
    turn.join();
  }
}
