package pawl;

import java.time.Duration;

/**
 * Bounds the methods and actions that use a resource, over all processes: {@code Limit.named("bank").atOnce(10)}. It is
 * immutable. See {@link Limited}, {@link LimitRuns}, and the last parameters of {@link Pawl#act}.
 */
public final class Limit implements ActOption {
  final Message members;

  private Limit(Message members) {
    this.members = members;
  }

  public static Limit named(String name) {
    return new Limit(new Message().with("name", name));
  }

  /** At most so many run at once. */
  public Limit atOnce(int most) {
    return new Limit(copy().with("at_once", most));
  }

  /** At most so many begin in a period. */
  public Limit rate(int most, Duration per) {
    return new Limit(copy().with("rate", most).with("per", per));
  }

  /** The values of a label, such as tenants, take turns. */
  public Limit share(String label) {
    return new Limit(copy().with("share", label));
  }

  /** At most so many run at once for one value of that label. */
  public Limit each(int most) {
    return new Limit(copy().with("each", most));
  }

  /** At most so many begin in a period for one value of that label. A limit has one period for both of its rates. */
  public Limit rateEach(int most, Duration per) {
    return new Limit(copy().with("rate_each", most).with("per", per));
  }

  /** Returns the limit for an action whose tries each count n times for the rates, such as its tokens. */
  public Limit cost(int n) {
    return new Limit(copy().with("cost", n));
  }

  /** Reports whether it needs the ability retries of the engine. */
  boolean isWeighted() {
    return members.has("cost") || members.has("rate_each");
  }

  private Message copy() {
    return new Message().with(members);
  }
}
