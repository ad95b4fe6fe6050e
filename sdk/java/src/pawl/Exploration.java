package pawl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A crash test for your workflows and actors. It runs your scenario many times, simulates a crash at a different point each time, and fails if
 * an assertion fails in any of them.
 *
 * <pre>{@code
 * Exploration.of(Wallet.class).explore(() -> {
 *   assertEquals(500, ref(Wallet.class, "ann").call(Wallet::deposit, 500));
 * });
 * }</pre>
 *
 * <p>It uses the real engine, in memory and on virtual time, so long sleeps take no time. It works with JUnit or any other test runner. The
 * explorations of one JVM run one after the other.
 */
public final class Exploration {
  /**
   * The result of an exploration that passed.
   *
   * @param runs how many times the scenario ran
   * @param complete false if the limit of {@link Exploration#runs(int)} left some combinations of failures untested
   */
  public record Report(int runs, boolean complete) {}

  private final List<Class<? extends Actor>> classes;
  private final List<String> flags = new ArrayList<>(List.of("--explore"));
  private Actor.Factory factory = Actor.Factory.PLAIN;
  private String outbox = "";

  private Exploration(List<Class<? extends Actor>> classes) {
    this.classes = classes;
  }

  /** Creates an exploration that hosts these workflows, actors and undo functions. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public static Exploration of(Class<? extends Actor>... classes) {
    return new Exploration(List.of(classes));
  }

  /** Sets the factory that creates the workflows and actors. Use it to pass them fakes of their services. */
  public Exploration factory(Actor.Factory factory) {
    this.factory = factory;
    return this;
  }

  /** Sets the most crashes in one run of the scenario. The default is 2. With 0, the scenario runs once. */
  public Exploration failures(int most) {
    flags.add("--failures=" + most);
    return this;
  }

  /**
   * Sets the most cancellations in one run of the scenario. Pawl cancels the invocations that the scenario began with {@code start}. The
   * default is 0.
   */
  public Exploration cancels(int most) {
    flags.add("--cancels=" + most);
    return this;
  }

  /**
   * Sets the most lost responses in one run of the scenario: an action takes effect, but its attempt ends as if it had timed out. The default
   * is 0.
   *
   * <p>Pawl also tests each lost response followed by a declared error in the next attempt. So your scenario must accept an exception for
   * which {@link Pawl#outcomeUnknown} is true.
   */
  public Exploration lostAnswers(int most) {
    flags.add("--lost-answers=" + most);
    return this;
  }

  /**
   * Makes every method of an actor leave memory whenever its action waits, to test that the method can run again. Workflows leave memory at
   * each wait even without this option.
   */
  public Exploration rests() {
    flags.add("--rests");
    return this;
  }

  /**
   * Delivers the {@link Outbox} rows of a PostgreSQL test database, whose URL may be a JDBC URL. Pawl sends the committed rows whenever all
   * code is waiting, so call {@link #advance} before you check their effects.
   */
  public Exploration outbox(String url) {
    if (url.isEmpty()) throw new IllegalArgumentException("the outbox needs the URL of a PostgreSQL");
    flags.add("--relay");
    outbox = url;
    return this;
  }

  /** Sets the most runs of the scenario. Runs with fewer crashes come first. The default is 2,000. */
  public Exploration runs(int most) {
    flags.add("--runs=" + most);
    return this;
  }

  /** Repeats only one failing run, for debugging. Pass the numbers from the message of the failed exploration. */
  public Exploration schedule(int... points) {
    for (int point : points) flags.add("--schedule=" + point);
    return failures(0);
  }

  /**
   * Runs the scenario once without failures, then with a crash at each possible point, and then with each pair of crashes. Each run starts
   * with empty data, so create your fakes' state inside the scenario.
   *
   * <p>Before that, it searches the workflows for nondeterministic code outside of actions: the clock, random values, timers, threads, the
   * network, databases, and the iteration order of a {@code Set.of}. To silence a harmless finding, put the comment {@code // pawl:ignore} and
   * a reason on that line or above it. A finding is only a warning if its source file is not under the working directory.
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

  /**
   * Moves virtual time forward, and waits for all tells and timers that are due by then. Use it to skip a long sleep. It works in the scenario
   * of {@link #explore}, and in any test with the dependency {@code pawl-test} (see {@link TestScope}).
   */
  public static void advance(Duration by) {
    if (App.exploring == null && !TestScope.isUsed()) {
      throw new IllegalStateException("advance works only in the scenario of explore, or in a test with the dependency io.github.pawl-go:pawl-test"
          + ", because it needs virtual time. Add that dependency to your tests, or call advance inside the code that you pass to explore");
    }
    ((VirtualLink) App.link()).advance(by);
  }
}
