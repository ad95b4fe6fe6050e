package pawl;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A retry policy: how often Pawl retries, how long it waits in between, and how long one attempt may take. It is immutable, so each method
 * returns a changed copy.
 *
 * <pre>{@code
 * new Backoff().attempts(8).timeout(Duration.ofSeconds(10))
 * }</pre>
 *
 * <p>Pass it to {@link Pawl#actOn} as an option, or attach it to a method with {@link Retried}. For the policy of all actions, see
 * {@link DefaultPolicy}.
 */
public final class Backoff implements ActOption {
  /** The policy of the actions of a class without a {@link DefaultPolicy}: the engine retries them after every undeclared exception. */
  static final Backoff PATIENT = new Backoff(new Message().with("patient", true), null, null, e -> false);

  final Message members;
  final Duration timeout;
  final Duration progressTimeout;
  private final Predicate<Throwable> on;

  /** Creates a policy with no limit on the attempts. The waits between attempts double from 100 ms to one minute. */
  public Backoff() {
    this(new Message(), null, null, e -> false);
  }

  private Backoff(Message members, Duration timeout, Duration progressTimeout, Predicate<Throwable> on) {
    this.members = members;
    this.timeout = timeout;
    this.progressTimeout = progressTimeout;
    this.on = on;
  }

  /**
   * Limits the number of attempts, including the first. When they are used up, Pawl stops retrying. For an action, the last error then
   * decides. After a network error, a timeout, a {@link Retry}, a {@link NotDone} or an exception that {@link #on} selects, your code gets an
   * exception. After any other undeclared exception, Pawl parks the invocation.
   */
  public Backoff attempts(int most) {
    if (most <= 0) throw new IllegalArgumentException("attempts of a backoff must be positive; it is " + most);
    return new Backoff(new Message().with(members).with("attempts", most), timeout, progressTimeout, on);
  }

  /** Sets the wait before the first retry. Each further wait doubles, up to {@link #max}. The default is 100 ms. */
  public Backoff first(Duration wait) {
    return new Backoff(with("first", wait), timeout, progressTimeout, on);
  }

  /**
   * Sets the longest wait between two attempts. The default is one minute. For an action, that default grows to a tenth of the time for which
   * the action has been failing, up to 15 minutes.
   */
  public Backoff max(Duration wait) {
    return new Backoff(with("max", wait), timeout, progressTimeout, on);
  }

  /**
   * Limits how long one attempt may take. When the time is up, Pawl interrupts the thread. The next attempt starts only after the interrupted
   * code has returned.
   *
   * <p>An attempt that timed out counts as failed, whatever it returns. There is one exception: the late result of an action
   * counts if its code never noticed the timeout.
   *
   * <p>The default for an action is 5 minutes, which double after each expiry. Each save of progress restarts that time, and its expiries use no
   * {@link #attempts}.
   *
   * <p>A cancellation does not interrupt an action that has an undo or {@link Declaration#AT_MOST_ONCE}. Pawl lets that attempt finish, to learn
   * whether it took effect. It does interrupt long work, which has a {@link #progressTimeout}, or saves progress and has no timeout.
   */
  public Backoff timeout(Duration limit) {
    return new Backoff(with("timeout", limit), limit, progressTimeout, on);
  }

  /**
   * Ends an attempt of an action, as {@link #timeout} does, if it has not called {@link Pawl#saveProgress} or {@link Pawl#commitProgress} for
   * this long. Use it to detect that a long action hangs.
   */
  public Backoff progressTimeout(Duration limit) {
    return new Backoff(with("progress_timeout", positive("progressTimeout", limit)), timeout, limit, on);
  }

  /**
   * Sets how long your provider remembers an idempotency key. After that time, a retry could repeat the effect. So if the action is still in
   * doubt (it may or may not have taken effect), Pawl parks the invocation until an operator settles the action by stating what happened.
   *
   * <p>The default is 23 hours.
   */
  public Backoff keyLife(Duration life) {
    return new Backoff(with("key_life", positive("keyLife", life)), timeout, progressTimeout, on);
  }

  /** Also retries the exceptions that match a predicate, such as a {@link Failure} that would otherwise be final. */
  public Backoff on(Predicate<Throwable> selection) {
    return new Backoff(members, timeout, progressTimeout, on.or(selection));
  }

  /** Also retries the exceptions of this class and its subclasses, such as a {@link Failure} that would otherwise be final. */
  public Backoff on(Class<? extends Throwable> type) {
    return on(type::isInstance);
  }

  static Backoff of(DefaultPolicy declared) {
    Backoff b = declared.attempts() == 0 ? PATIENT : PATIENT.attempts(declared.attempts());
    return b.parsed(Backoff::first, declared.first()).parsed(Backoff::max, declared.max())
        .parsed(Backoff::timeout, declared.timeout()).parsed(Backoff::keyLife, declared.keyLife());
  }

  private Backoff parsed(BiFunction<Backoff, Duration, Backoff> setter, String text) {
    return text.isEmpty() ? this : setter.apply(this, Durations.ofSetting("a duration in @DefaultPolicy", text));
  }

  /** Returns this policy with the settings that it leaves to a default policy. A default wait yields to a contradicting own wait. */
  Backoff under(Backoff defaults) {
    Message theirs = defaults.members;
    Duration limit = timeout != null || progressTimeout != null ? timeout : defaults.timeout;
    var both = new Message().with("timeout", limit);
    for (String name : List.of("attempts", "patient", "key_life")) both.with(name, theirs.get(name));
    if (!contradict(members, theirs)) both.with("max", theirs.get("max"));
    if (!contradict(theirs, members)) both.with("first", theirs.get("first"));
    return new Backoff(both.with(members), limit, progressTimeout, on);
  }

  private static boolean contradict(Message withFirst, Message withMax) {
    return withFirst.has("first") && withMax.has("max") && withFirst.<Number>get("first").doubleValue() > withMax.<Number>get("max").doubleValue();
  }

  private Message with(String name, Duration d) {
    return new Message().with(members).with(name, positive(name, d));
  }

  private static Duration positive(String name, Duration d) {
    if (d.isNegative() || d.isZero()) throw new IllegalArgumentException(name + " of a backoff must be positive; it is " + d);
    return d;
  }

  /** The exception of a future is also selected by its cause. An error of the predicate selects nothing. */
  boolean selects(Throwable e) {
    try {
      return on.test(e) || (e instanceof CompletionException || e instanceof ExecutionException) && e.getCause() != null && selects(e.getCause());
    } catch (RuntimeException mistake) {
      return false;
    }
  }
}
