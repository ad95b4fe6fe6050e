package pawl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A test on the real engine, in memory and on virtual time, for JUnit or any other runner:
 * {@code Exploration.of(Wallet.class).explore(() -> ...)}. Explorations of one JVM run one after the other.
 */
public final class Exploration {
  /** It is not complete if the limit of runs has left schedules out. */
  public record Report(int runs, boolean complete) {}

  private final List<Class<? extends Actor>> classes;
  private final List<String> flags = new ArrayList<>(List.of("--explore"));
  private Actor.Factory factory = Actor.Factory.PLAIN;
  private String outbox = "";

  private Exploration(List<Class<? extends Actor>> classes) {
    this.classes = classes;
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  public static Exploration of(Class<? extends Actor>... classes) {
    return new Exploration(List.of(classes));
  }

  /** Makes the actors, for example with fakes of their services. */
  public Exploration factory(Actor.Factory factory) {
    this.factory = factory;
    return this;
  }

  /** Limits the deaths in one run. With 0 the scenario runs once. Default: 2. */
  public Exploration failures(int most) {
    flags.add("--failures=" + most);
    return this;
  }

  /** Limits the cancels in one run. They are for the invocations that the scenario begins with start. Default: 0. */
  public Exploration cancels(int most) {
    flags.add("--cancels=" + most);
    return this;
  }

  /**
   * Limits the lost answers in one run: an action has happened, and its try ends as by a time-out. Each is also explored with a
   * refusal of the next try, so accept an error for which {@link Pawl#outcomeUnknown} is true. Default: 0.
   */
  public Exploration lostAnswers(int most) {
    flags.add("--lost-answers=" + most);
    return this;
  }

  /** Lets every method leave memory whenever its action waits. A workflow goes to disk at each wait without this option. */
  public Exploration rests() {
    flags.add("--rests");
    return this;
  }

  /**
   * Relays the outbox of a PostgreSQL for tests, whose URL may be that of JDBC. The rows that a run commits are sent whenever all code
   * waits, so call {@link #advance} before you look at their effects.
   */
  public Exploration outbox(String url) {
    if (url.isEmpty()) throw new IllegalArgumentException("the outbox needs the URL of a PostgreSQL");
    flags.add("--relay");
    outbox = url;
    return this;
  }

  /** Limits the runs. Those with fewer deaths come first. Default: 2,000. */
  public Exploration runs(int most) {
    flags.add("--runs=" + most);
    return this;
  }

  /** Repeats only the run that a report names. */
  public Exploration schedule(int... points) {
    for (int point : points) flags.add("--schedule=" + point);
    return failures(0);
  }

  /**
   * Runs a scenario once, then with the death of the process at each point, then with each pair of deaths. Each run
   * begins with empty data.
   *
   * <p>It first names each line at which a workflow uses the clock, a random value, a timer, a thread, the network, a database or the
   * order of a Set.of outside of an action. A comment {@code // pawl:ignore} with a reason, on that line or above it, silences a finding.
   * A finding is only a warning in edition 2, and if its source is not under the working directory.
   *
   * @throws AssertionError with those findings, or with the timeline of the first run that fails
   */
  public Report explore(Pawl.Block<?> scenario) {
    var link = new ExploringLink(flags, outbox);
    var hosted = classes.stream().map(c -> Hosted.of(c, factory)).toList();
    link.host(hosted);
    Slips.check(hosted);
    synchronized (Exploration.class) {
      App.exploring = link;
      try {
        return Unchecked.call(() -> link.play(scenario));
      } finally {
        link.leaving = true;
        if (link.connection != null) link.connection.end();
        link.closed.join();
        App.exploring = null;
      }
    }
  }

  /** Lets virtual time pass, and waits for all tells and timers until then. It works in a scenario, and in a {@link TestScope}. */
  public static void advance(Duration by) {
    if (App.exploring == null && !TestScope.isUsed()) {
      throw new IllegalStateException("advance works only in the scenario of explore, or in a test with the dependency io.github.pawl-go:pawl-test");
    }
    ((VirtualLink) App.link()).advance(by);
  }
}
