package pawl;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** The times of a schedule. It is immutable. */
public final class When {
  /** Says which firings are made up for, if they were missed while nothing ran. */
  public enum Misfire { ONCE, ALL, NONE }

  /**
   * Says what a firing of a workflow does while an earlier run of the schedule, or its undo, is open. A skipped firing is a run that
   * ends as canceled. While one firing waits, further firings are skipped, except with {@link Misfire#ALL}.
   */
  public enum Overlap { ALLOW, SKIP, WAIT }

  final Message members;

  private When(Message members) {
    this.members = members;
  }

  /** Takes five fields, from the minute to the weekday, or a word such as {@code @daily}. The times are in UTC. */
  public static When cron(String expression) {
    return new When(new Message().with("cron", expression));
  }

  /** The zone has a name such as Europe/Vienna. */
  public static When cron(String expression, String zone) {
    return new When(cron(expression).members.with("zone", zone));
  }

  public static When every(Duration period) {
    return new When(new Message().with("every", period));
  }

  /**
   * Repeats after calendar months in a zone such as UTC. All firings are on the day and at the time of day of the
   * beginning, or on the last day of a shorter month.
   */
  public static When months(int n, String zone) {
    if (n < 1 || n > 1200) throw new IllegalArgumentException("the number of months must be from 1 to 1200; it is " + n);
    return new When(new Message().with("months", n).with("zone", zone));
  }

  /** Sets the first firing of months or of a period. By default it is after one period. */
  public When from(Instant first) {
    return new When(new Message().with(members).with("at", first));
  }

  public static When at(Instant time) {
    return new When(new Message().with("at", time));
  }

  /** The default is ONCE. */
  public When misfire(Misfire misfire) {
    return new When(new Message().with(members).with("misfire", misfire.name().toLowerCase(Locale.ROOT)));
  }

  /** Gives each firing a deadline. It counts from the moment at which the firing is made, and includes the wait for an earlier run or a limit. */
  public When within(Duration deadline) {
    return new When(new Message().with(members).with("each_within", deadline));
  }

  /** The default is ALLOW. */
  public When overlap(Overlap overlap) {
    var changed = new Message().with(members).with("overlap", overlap.name().toLowerCase(Locale.ROOT));
    if (overlap == Overlap.ALLOW) changed.members().remove("overlap"); // so an older engine takes the schedule
    return new When(changed);
  }
}
