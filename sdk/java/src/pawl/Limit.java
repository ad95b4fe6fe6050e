package pawl;

import java.time.Duration;

/**
 * A concurrency limit or rate limit that holds across all processes: {@code Limit.named("bank").atOnce(10)}. Work that exceeds the limit
 * waits. It is immutable, so each method returns a changed copy.
 *
 * <p>Pass it to {@link Pawl#actOn} as an option, put a method under it with {@link Limited}, or limit a workflow's open runs with
 * {@link LimitRuns}.
 */
public final class Limit implements ActOption {
  final Message members;

  private Limit(Message members) {
    this.members = members;
  }

  /** Creates a limit. All work that uses the same name counts against the same limit. */
  public static Limit named(String name) {
    return new Limit(new Message().with("name", name));
  }

  /** Lets at most this many methods, actions or runs execute at the same time. */
  public Limit atOnce(int most) {
    return new Limit(copy().with("at_once", most));
  }

  /** Lets at most this many methods or attempts of actions start in each period. */
  public Limit rate(int most, Duration per) {
    return new Limit(copy().with("rate", most).with("per", per));
  }

  /**
   * Shares the limit fairly among the values of a label, such as a tenant: their waiting work takes turns. Set the label with
   * {@link Pawl#withLabel}.
   */
  public Limit share(String label) {
    return new Limit(copy().with("share", label));
  }

  /** Lets at most this many execute at the same time for each value of the label that {@link #share} names, for example for each tenant. */
  public Limit each(int most) {
    return new Limit(copy().with("each", most));
  }

  /**
   * Lets at most this many start in each period for each value of the label that {@link #share} names. A limit has only one period, so use the
   * same one as in {@link #rate}.
   */
  public Limit rateEach(int most, Duration per) {
    return new Limit(copy().with("rate_each", most).with("per", per));
  }

  /**
   * Makes each attempt of an action count {@code n} times against the rates, for example once for each token of a model request. Only an
   * action can have a cost.
   */
  public Limit cost(int n) {
    return new Limit(copy().with("cost", n));
  }

  private Message copy() {
    return new Message().with(members);
  }
}
