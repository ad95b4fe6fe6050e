package pawl;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Enforces the timeout and the progressTimeout of a policy, or the default timeout, on one attempt of an action.
 *
 * <p>A late ending counts if the code has not learned of its timeout. A virtual thread does not show
 * that, so each interrupt counts as received, and none is sent during a call that would ignore it.
 */
final class TimeLimit {
  private static final long RECHECK_MILLIS = 20;

  private final Run run;
  private final ActionTry own;
  private final Backoff policy;
  private final Duration progressTimeout; // null for none
  private final Thread acting = Thread.currentThread();
  private final CompletableFuture<String> late = new CompletableFuture<>(); // what the attempt has done; null if it is in time
  private boolean interrupted; // guarded by this, as the next one
  private boolean ended;

  private TimeLimit(Run run, ActionTry own, Backoff policy) {
    this.run = run;
    this.own = own;
    this.policy = policy;
    progressTimeout = own.defaultTimeout != null ? own.defaultTimeout : policy.progressTimeout;
  }

  /** Runs the code of an attempt. One that its timeout has ended throws Retry. */
  static <T> T enforce(Run run, ActionTry own, Backoff policy, Callable<T> code) throws Exception {
    return new TimeLimit(run, own, policy).call(code);
  }

  private <T> T call(Callable<T> code) throws Exception {
    late.thenRun(this::interrupt);
    Duration timeout = policy.timeout;
    if (timeout != null) late.completeOnTimeout("timed out after " + Scalars.seconds(timeout), NANOSECONDS.convert(timeout), NANOSECONDS);
    if (progressTimeout != null) watchProgress();
    try {
      T value = code.call();
      if (endingCounts()) return value;
    } catch (Exception e) {
      if (endingCounts()) throw e;
    } finally {
      close();
    }
    own.timedOut = true;
    throw new Retry("the attempt " + late.join() + "s");
  }

  private synchronized boolean endingCounts() {
    ended = true;
    late.complete(null);
    if (late.join() == null) return true;
    return !own.knowsOfStop && !interrupted;
  }

  private synchronized void close() {
    ended = true;
    late.complete(null);
    own.late = false;
    if (interrupted) run.clearTimeOut();
  }

  private synchronized void interrupt() {
    if (ended || late.join() == null) return;
    own.late = true;
    if (ignoresInterrupts(acting.getStackTrace())) {
      CompletableFuture.delayedExecutor(RECHECK_MILLIS, MILLISECONDS, Runnable::run).execute(this::interrupt);
      return;
    }
    interrupted = true;
    acting.interrupt();
  }

  private static boolean ignoresInterrupts(StackTraceElement[] stack) {
    if (stack.length > 0 && stack[0].isNativeMethod() && !isOfJdk(stack[0])) return true;
    return Stream.of(stack).takeWhile(TimeLimit::isOfJdk).anyMatch(frame -> frame.getMethodName().endsWith("Uninterruptibly")
        || frame.getMethodName().equals("join") && frame.getClassName().equals(CompletableFuture.class.getName()));
  }

  private static boolean isOfJdk(StackTraceElement frame) {
    return "java.base".equals(frame.getModuleName());
  }

  private void watchProgress() {
    if (late.isDone()) return;
    long left = NANOSECONDS.convert(progressTimeout) - (System.nanoTime() - own.progressedAt);
    if (left <= 0) {
      late.complete("neither ended nor saved progress for " + Scalars.seconds(progressTimeout));
      return;
    }
    late.copy().completeOnTimeout(null, left, NANOSECONDS).thenRun(this::watchProgress); // the end of the attempt cancels the timer
  }
}
