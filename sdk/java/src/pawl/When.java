package pawl;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * The times at which a schedule fires, for {@link Target#schedule}. Start with {@link #cron}, {@link #every}, {@link #months} or {@link #at}.
 * It is immutable, so each method returns a changed copy.
 */
public final class When {
  /**
   * Says how a schedule catches up on the firings that it missed while nothing was running: {@code ONCE} fires once for all of them,
   * {@code ALL} fires each of them, and {@code NONE} skips them.
   */
  public enum Misfire { ONCE, ALL, NONE }

  /**
   * Says what happens if a workflow's schedule fires while its previous run, or an undo of that run, is still open. With {@code IN_ORDER} the
   * new run waits while an earlier run executes or retries, but not while that run is parked or waits for an event or a timer. {@code ALLOW}
   * starts the new run at once. {@code SKIP} records it as canceled. {@code WAIT} starts it when the previous run has ended, and skips further
   * firings meanwhile, except with {@link Misfire#ALL}.
   */
  public enum Overlap { ALLOW, SKIP, WAIT, IN_ORDER }

  final Message members;

  private When(Message members) {
    this.members = members;
  }

  /**
   * Fires at the times of a cron expression, in UTC. The expression has five fields, from the minute to the weekday, or is a word such as
   * {@code @daily}.
   */
  public static When cron(String expression) {
    return new When(new Message().with("cron", expression));
  }

  /** Fires at the times of a cron expression, in a time zone such as {@code Europe/Vienna}. See {@link #cron(String)}. */
  public static When cron(String expression, String zone) {
    return new When(cron(expression).members.with("zone", zone));
  }

  /** Fires at a fixed interval. The first firing is after one period, unless you set it with {@link #from}. */
  public static When every(Duration period) {
    return new When(new Message().with("every", period));
  }

  /**
   * Fires every {@code n} calendar months, in a time zone such as {@code UTC}. Each firing has the day and the time of day at which the
   * schedule began. In a month that is too short, it is on the last day.
   */
  public static When months(int n, String zone) {
    if (n < 1 || n > 1200) throw new IllegalArgumentException("the number of months must be from 1 to 1200; it is " + n);
    return new When(new Message().with("months", n).with("zone", zone));
  }

  /** Sets the time of the first firing of {@link #every} or {@link #months}. By default, the first firing is after one period. */
  public When from(Instant first) {
    return new When(new Message().with(members).with("at", first));
  }

  /** Fires once, at this time. */
  public static When at(Instant time) {
    return new When(new Message().with("at", time));
  }

  /** Sets how the schedule catches up on firings that it missed while nothing was running. The default is {@link Misfire#ONCE}. */
  public When misfire(Misfire misfire) {
    return new When(new Message().with(members).with("misfire", misfire.name().toLowerCase(Locale.ROOT)));
  }

  /**
   * Gives each firing a deadline, after which Pawl cancels it. The time counts from the firing, so it includes any wait for an earlier run or
   * for a limit.
   */
  public When within(Duration deadline) {
    return new When(new Message().with(members).with("each_within", deadline));
  }

  /** Sets what happens if the schedule fires while its previous run is still open. The default is {@link Overlap#IN_ORDER}. */
  public When overlap(Overlap overlap) {
    var changed = new Message().with(members).with("overlap", overlap.name().toLowerCase(Locale.ROOT));
    if (overlap == Overlap.IN_ORDER) changed.members().remove("overlap"); // the protocol leaves the default out
    return new When(changed);
  }
}
