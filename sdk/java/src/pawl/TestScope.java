package pawl;

import java.util.ArrayList;
import java.util.List;

/**
 * Gives one test, or a group of tests, an empty engine in memory. With JUnit you do not need this class: the dependency {@code pawl-test}
 * opens the scopes for you. With another test runner, open a scope before each test and close it afterwards.
 *
 * <p>Once the first scope is opened, the JVM uses only in-memory engines until it exits, whatever {@code PAWL_ENGINE} and {@link Options} say.
 * Opening or closing a scope discards all runs and actors. {@link Pawl#serve} hosts its classes until the innermost open scope is closed.
 *
 * <p>The engine's clock runs at normal speed. It jumps ahead at {@link Exploration#advance}, and when the thread that opened the scope waits
 * for one of Pawl's timers.
 */
public final class TestScope implements AutoCloseable {
  private static final List<TestScope> OPEN = new ArrayList<>(); // outermost first; guarded by itself, as the fields of the scopes
  private static volatile boolean used;

  private final TestScope outer; // or null
  private final Thread thread = Thread.currentThread();
  private final List<Hosted> hosted = new ArrayList<>();
  private boolean overlapped; // it has been open beside a scope that is neither around nor inside it

  private TestScope(TestScope outer) {
    this.outer = outer;
  }

  /**
   * Opens a scope. Pass the enclosing scope, such as that of the test class, or null. If two unrelated scopes are open at the same time, as
   * with parallel tests, any use of Pawl in them throws.
   */
  public static TestScope open(TestScope outer) {
    var scope = new TestScope(outer);
    synchronized (OPEN) {
      used = true;
      for (var other : OPEN) if (!scope.isInside(other)) other.overlapped = scope.overlapped = true;
      OPEN.add(scope);
    }
    App.disconnect(App.GRACE);
    return scope;
  }

  private boolean isInside(TestScope other) {
    return outer != null && (outer == other || outer.isInside(other));
  }

  /** Ends the scope: interrupts the methods that are still running, and discards the engine with its data. */
  @Override
  public void close() {
    synchronized (OPEN) {
      OPEN.remove(this);
    }
    App.disconnect(App.GRACE);
  }

  static boolean isUsed() {
    return used;
  }

  /** Returns a link to a new engine, which hosts the classes of the open scopes. The link is not started. */
  static Link newLink(Options options) {
    synchronized (OPEN) {
      if (OPEN.stream().anyMatch(scope -> scope.overlapped)) {
        throw new PawlError("bad_method", "other tests run in parallel with this one, but a JVM has one engine at a time: "
            + "mark the classes of tests that use Pawl with @Isolated, or run tests in parallel in several JVMs, as with Surefire's forkCount");
      }
      var link = new TestLink(options, OPEN.isEmpty() ? null : OPEN.get(OPEN.size() - 1).thread);
      OPEN.forEach(scope -> link.host(scope.hosted));
      return link;
    }
  }

  /** Notes classes that the later engines of the innermost scope host too. */
  static void noteHosted(List<Hosted> types) {
    synchronized (OPEN) {
      if (!OPEN.isEmpty()) OPEN.get(OPEN.size() - 1).hosted.addAll(types);
    }
  }

  static boolean hasHosted() {
    synchronized (OPEN) {
      return OPEN.stream().anyMatch(scope -> !scope.hosted.isEmpty());
    }
  }

  static void forgetHosted() {
    synchronized (OPEN) {
      OPEN.forEach(scope -> scope.hosted.clear());
    }
  }
}
