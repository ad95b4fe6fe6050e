package pawl;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;

/** Awaits the values that stand for unfinished work: futures, which are already running, and {@link Publishers}, which are not. */
final class Futures {
  private static final String DEFERRED = "kotlinx.coroutines.Deferred";

  private Futures() {}

  /** A ScheduledFuture does not count, since its work is meant for later. */
  static boolean isUnfinished(Class<?> type) {
    if (CompletionStage.class.isAssignableFrom(type)) return true;
    if (Future.class.isAssignableFrom(type)) return !ScheduledFuture.class.isAssignableFrom(type);
    return Publishers.isLazy(type) || Publishers.supertype(type, DEFERRED).isPresent();
  }

  /** Returns the end of the error for a type that is not data. It is empty unless the type is unfinished work. */
  static String advice(Class<?> type) {
    return isUnfinished(type) ? ": wait for its value inside an action, as with block(), join() or get(), and return that" : "";
  }

  /** Returns the value of a CompletionStage, and any other value as it is. */
  static Object awaited(Object value) throws InterruptedException {
    return value instanceof CompletionStage<?> stage ? get(stage.toCompletableFuture()) : value;
  }

  /** Waits for the end of unfinished work, and throws its error. */
  static void finish(Object work) {
    if (work == null || work instanceof RunnableScheduledFuture<?> timer && timer.isPeriodic()) return;
    Unchecked.call(() -> get(futureOf(work)));
  }

  private static Future<?> futureOf(Object work) throws ReflectiveOperationException {
    if (work instanceof CompletionStage<?> stage) return stage.toCompletableFuture();
    if (work instanceof Future<?> future) return future;
    Class<?> deferred = Publishers.supertype(work.getClass(), DEFERRED).orElse(null);
    if (deferred == null) return Publishers.subscribe(work);
    deferred.getMethod("start").invoke(work);
    Class<?> adapters = Class.forName("kotlinx.coroutines.future.FutureKt", true, deferred.getClassLoader());
    return (Future<?>) adapters.getMethod("asCompletableFuture", deferred).invoke(null, work);
  }

  /** An interrupt cancels the future. */
  private static Object get(Future<?> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Unchecked.rethrow(e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      future.cancel(true);
      throw e;
    }
  }
}
