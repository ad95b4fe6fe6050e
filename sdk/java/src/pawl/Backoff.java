package pawl;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A policy for retries: {@code new Backoff().attempts(8).timeout(ofSeconds(10)).on(Busy.class)}. It is immutable. See
 * {@link Retried}, and the last parameters of {@link Pawl#act}.
 */
public final class Backoff implements ActOption {
  static final Backoff NONE = new Backoff();

  final Message members;
  final Duration timeout;
  final Duration progressTimeout;
  private final Predicate<Throwable> on;

  /** Tries without end, after waits that double from 100 ms to a minute. */
  public Backoff() {
    this(new Message(), null, null, e -> false);
  }

  private Backoff(Message members, Duration timeout, Duration progressTimeout, Predicate<Throwable> on) {
    this.members = members;
    this.timeout = timeout;
    this.progressTimeout = progressTimeout;
    this.on = on;
  }

  /** After so many attempts the error stays. */
  public Backoff attempts(int most) {
    if (most <= 0) throw new IllegalArgumentException("attempts of a backoff must be positive; it is " + most);
    return new Backoff(new Message().with(members).with("attempts", most), timeout, progressTimeout, on);
  }

  /** Sets the first wait. */
  public Backoff first(Duration wait) {
    return new Backoff(with("first", wait), timeout, progressTimeout, on);
  }

  /** Sets the longest wait. */
  public Backoff max(Duration wait) {
    return new Backoff(with("max", wait), timeout, progressTimeout, on);
  }

  /**
   * Interrupts the thread of a try. That has then failed whatever it returns, and the next one waits for its code. In edition 3 the result of an
   * action still counts if its code has not learnt of the time-out. There, no cancel interrupts a try that has this time-out, no
   * {@link #progressTimeout}, and an undo or {@link Declaration#AT_MOST_ONCE}.
   */
  public Backoff timeout(Duration limit) {
    return new Backoff(with("timeout", limit), limit, progressTimeout, on);
  }

  /** Ends a try of an action as {@link #timeout} does, if the try has not called {@link Pawl#saveProgress} or {@link Pawl#commitProgress} for so long. */
  public Backoff progressTimeout(Duration limit) {
    return new Backoff(with("progress_timeout", positive("progressTimeout", limit)), timeout, limit, on);
  }

  /**
   * Tries an action until it has a value or a {@link Failure}: any other exception counts like an error of the network. Without {@link #max}, the longest
   * wait grows to a tenth of the trouble's age, and at most to 15 minutes. Give {@link Declaration#AT_MOST_ONCE} to an action whose provider takes no idempotency key.
   */
  public Backoff patient() {
    return new Backoff(new Message().with(members).with("patient", true), timeout, progressTimeout, on);
  }

  /**
   * Sets the time for which the provider remembers an idempotency key: by default 23 hours if the policy is patient, and else unlimited. An action in
   * doubt whose key is older parks its invocation until an operator settles it.
   */
  public Backoff keyLife(Duration life) {
    return new Backoff(with("key_life", positive("keyLife", life)), timeout, progressTimeout, on);
  }

  /** Adds exceptions to those that are tried again. */
  public Backoff on(Predicate<Throwable> selection) {
    return new Backoff(members, timeout, progressTimeout, on.or(selection));
  }

  public Backoff on(Class<? extends Throwable> type) {
    return on(type::isInstance);
  }

  static Backoff of(DefaultPolicy declared) {
    Backoff b = declared.patient() ? NONE.patient() : NONE;
    if (declared.attempts() != 0) b = b.attempts(declared.attempts());
    return b.parsed(Backoff::first, declared.first()).parsed(Backoff::max, declared.max())
        .parsed(Backoff::timeout, declared.timeout()).parsed(Backoff::keyLife, declared.keyLife());
  }

  private Backoff parsed(BiFunction<Backoff, Duration, Backoff> setter, String text) {
    return text.isEmpty() ? this : setter.apply(this, Durations.parse("a duration in @DefaultPolicy", text));
  }

  /** Returns this policy with the members that it leaves to a default policy. A default wait yields to a contradicting own wait. */
  Backoff under(Backoff defaults) {
    if (defaults == NONE) return this;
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
