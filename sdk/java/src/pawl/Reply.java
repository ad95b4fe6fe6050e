package pawl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The coming answer to a request. The run is null outside of methods, and the line is then sent again on a new connection. */
record Reply(Run run, byte[] line, CompletableFuture<Message> done) {
  void complete(Message answer) {
    if (run != null && run.replay != null) run.replay.update(answer);
    if (run != null && run.isWorkflow()) run.turns.answer(done, answer);
    else done.complete(answer);
  }

  Message await() {
    return await(null);
  }

  /** Waits for the answer, and throws its error with a class that the callee declares. */
  Message await(ActorMethod callee) {
    Message answer = answer();
    if (answer.has("error")) throw Unchecked.rethrow(FormerHandlers.checked(Errors.forCode(Errors.exception(answer.get("error"), callee), callee)));
    return answer;
  }

  /** Waits for the answer, which may have an error. */
  Message answer() {
    if (run != null && run == Context.get().workflow()) run.turns.await(done);
    if (run == null || !run.instance.turn.isHeldByCurrentThread()) return get();
    Message answer = getWithoutTurn();
    if (run.steady != null) run.steady.advance(answer.number("now"));
    return answer;
  }

  <T> T value(Codec codec, ActorMethod callee) {
    Message answer = await(callee);
    if (answer.has("guess")) return Placeholders.of(run, answer, codec);
    T value = codec.read("the result", answer.get("value"));
    if (callee != null && Context.get().action() == null) Readings.checkResult(run, callee, answer.get("value"), value);
    return value;
  }

  String id() {
    return value(Codec.of(String.class), null);
  }

  private Message getWithoutTurn() {
    run.instance.turn.unlock();
    try {
      return get();
    } finally {
      run.instance.turn.lock();
      run.instance.refresh();
    }
  }

  private Message get() {
    try {
      return done.get();
    } catch (ExecutionException e) {
      if (run != null) run.check();
      throw Unchecked.rethrow(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw run != null && run.over ? run.cancellation() : new PawlError("outcome_unknown", "the wait was interrupted; the request may still run");
    }
  }
}
