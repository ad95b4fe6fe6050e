package pawl;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The one link of this process. */
final class App {
  static final Duration GRACE = Duration.ofSeconds(7); // some platforms kill a process 10 seconds after SIGTERM

  static volatile ExploringLink exploring; // replaces the link meanwhile
  private static volatile Link own;
  private static volatile Options options = new Options();
  static volatile boolean exiting;

  static {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        exiting = true;
        Feed.endResponses();
        if (own != null) own.runs().forEach(Exits::report);
        if (options.closeAtExit) close(GRACE);
      }));
    } catch (IllegalStateException e) {
      exiting = true;
    }
  }

  private App() {}

  static Link link() {
    Link link = exploring;
    if (link == null) link = own;
    return link != null && (link.failure == null || link != own) ? link : link(List.of());
  }

  /** Returns the URL that the program names for its outbox, or an empty text. */
  static String configuredOutbox() {
    return options.outbox != null ? options.outbox : Options.variable("PAWL_OUTBOX", "");
  }

  /** Returns the link if its engine has virtual time, and otherwise null. */
  static VirtualLink virtual() {
    VirtualLink link = exploring;
    return link == null && own instanceof TestLink ofTest && !ofTest.leaving ? ofTest : link;
  }

  /** Returns the link, which then also hosts the types. After the end of one it starts the next, but a test keeps an engine that has failed. */
  private static synchronized Link link(List<Hosted> types) {
    if (own != null && (!own.closed.isDone() || exiting || own instanceof TestLink && !own.leaving)) {
      own.host(types);
      return own;
    }
    Options o = options;
    if (!TestScope.isUsed()) TestRunners.refuseRealEngine(o.engine);
    var link = TestScope.isUsed() ? TestScope.newLink(o) : new Link(() -> Dialer.dial(o.engine, o.token.strip(), o.outbox), o);
    link.host(types);
    link.start();
    return own = link;
  }

  /** Returns the data directory that link would create, or null. */
  static synchronized Path missingDirectory() {
    if (exploring != null || TestScope.isUsed() || own != null && own.failure == null) return null;
    String directory = Dialer.directoryOf(options.engine);
    return !directory.isEmpty() && Files.notExists(Path.of(directory)) ? Path.of(directory).toAbsolutePath().normalize() : null;
  }

  static synchronized void connect(Options o) {
    if (own != null && own.failure == null) throw new IllegalStateException("connect comes too late, because Pawl is already connected: "
        + "call connect before serve and before any other use of Pawl");
    if (own != null) own.closed.join();
    options = o;
  }

  static void serve(List<Hosted> types) {
    Link link = link(types);
    link.awaitGreeting();
    if (link instanceof TestLink) { // its engine has no older data to check, and its end must not end the JVM
      TestScope.noteHosted(types);
      return;
    }
    link.closed.thenRun(() -> { // a process that has stopped hosting must not look healthy
      if (link.watched || exiting) return;
      Log.warn("this process exits, because it stopped hosting workflows and actors: " + (link.leaving ? "it was drained" : link.failure.getMessage()));
      System.exit(link.leaving ? 0 : 1);
    });
    Check.warn(link, types);
  }

  static void await() {
    Link link = own;
    if (link == null) throw new IllegalStateException("await has nothing to wait for, because this process hosts nothing: call serve first");
    link.watched = true;
    link.closed.join();
    if (!link.leaving) throw link.failure;
  }

  static void close(Duration within) {
    TestScope.forgetHosted();
    disconnect(within);
  }

  static void disconnect(Duration within) {
    Link link = own;
    if (link == null) return;
    link.watched = true;
    link.leave(within);
    link.closed.join();
  }

  static Pawl.Status status() {
    if (TestScope.hasHosted()) link(List.of()).awaitGreeting(); // the engine of a test starts at its first use
    Link link = own;
    return link == null ? new Pawl.Status(false, 0, 0, 0) : link.status();
  }
}
