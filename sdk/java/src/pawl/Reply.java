package pawl;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The coming answer to a request. The run is null outside of methods, and the line is then sent again on a new connection. */
record Reply(Run run, byte[] line, CompletableFuture<Message> done) {
  Message await() {
    return await(null);
  }

  /** Waits for the answer, and throws its error with a class that the callee declares. */
  Message await(ActorMethod callee) {
    Message answer = run != null && run.instance.turn.isHeldByCurrentThread() ? getWithoutTurn() : get();
    if (answer.has("error")) throw Unchecked.rethrow(Errors.exception(answer.get("error"), callee));
    return answer;
  }

  <T> T value(Codec codec, ActorMethod callee) {
    return codec.read("the result", await(callee).get("value"));
  }

  String id() {
    return value(Codec.of(String.class), null);
  }

  private Message getWithoutTurn() {
    try {
      return run.withoutTurn(() -> run.waiting(done, this::get));
    } finally {
      run.instance.refresh();
    }
  }

  private Message get() {
    try {
      return done.get();
    } catch (ExecutionException e) {
      throw Unchecked.rethrow(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw run != null && run.over ? run.cancellation() : new PawlError("outcome_unknown", "the wait was interrupted; the request may still run");
    }
  }
}
