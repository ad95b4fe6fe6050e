package pawl;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The deactivate of an object ends before the next object of its actor is activated, so that it cannot close what that object has opened. */
final class Deactivations {
  /** Of an activation, so that a hook that hangs does not block its actor for ever. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private final Map<String, CompletableFuture<Void>> open = new ConcurrentHashMap<>(); // by actor

  private static String actorOf(Instance instance) {
    return instance.hosted.type.name + "/" + instance.id;
  }

  void begin(Instance instance, Executor threads) {
    String actor = actorOf(instance);
    var work = open.merge(actor, CompletableFuture.runAsync(instance::deactivate, threads), (earlier, later) -> CompletableFuture.allOf(earlier, later));
    work.whenComplete((nothing, e) -> open.remove(actor, work));
  }

  /** Returns when a new object may be activated. */
  void await(Instance next) {
    var work = next.hosted.deactivates ? open.get(actorOf(next)) : null;
    if (work != null && !endsWithin(work, LONGEST_WAIT)) {
      Log.warn("deactivate of " + actorOf(next) + " has not ended after 5 seconds, and the actor is activated again beside it");
    }
  }

  void awaitAll(Duration within) {
    endsWithin(CompletableFuture.allOf(open.values().toArray(CompletableFuture<?>[]::new)), within);
  }

  private static boolean endsWithin(CompletableFuture<?> work, Duration within) {
    return work.handle((nothing, e) -> true).completeOnTimeout(false, within.toMillis(), TimeUnit.MILLISECONDS).join();
  }
}
