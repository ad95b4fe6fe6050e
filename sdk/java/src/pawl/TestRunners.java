package pawl;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;

/** Keeps a test without the fixture away from an engine that may have real work. Pawl changes no engine by itself, since a test may mean the one that it has. */
final class TestRunners {
  private static final Pattern RUNNER = Pattern.compile("(org\\.(junit|testng|spockframework|springframework\\.test)|junit\\.framework|io\\.(kotest|cucumber))\\..*");
  private static final String REAL_ENGINE = "PAWL_TEST_REAL_ENGINE"; // also a system property, since a JVM cannot change its environment

  private TestRunners() {}

  /** Throws under a test runner, unless the engine is temporary or the test has asked for a real one. */
  static void refuseRealEngine(String engine) {
    if ("1".equals(System.getProperty(REAL_ENGINE, System.getenv(REAL_ENGINE))) || !isRunning() || isTemporary(engine)) return;
    String shown = engine.replaceFirst("(?s)://[^/]*@", "://").replaceFirst("(?s)\\?.*", "").replaceFirst("(?s)://.*@", "://"); // without passwords, also unescaped ones
    throw new IllegalStateException("a test uses the engine " + shown + ", which may have real work. Give the tests their own engine: add the dependency "
        + "io.github.pawl-go:pawl-test with the scope test, and run them on the JUnit Platform. If that engine is only for tests, set " + REAL_ENGINE + "=1");
  }

  /** Looks at all threads, since a test may reach Pawl through a web server. */
  private static boolean isRunning() {
    return Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream).anyMatch(frame -> RUNNER.matcher(frame.getClassName()).matches());
  }

  private static boolean isTemporary(String engine) {
    String directory = engine.startsWith("unix:") ? Objects.toString(new File(engine.substring("unix:".length())).getParent(), "") : Dialer.directoryOf(engine);
    return !directory.isEmpty() && canonical(directory).getParent() instanceof Path parent && parent.startsWith(canonical(System.getProperty("java.io.tmpdir")));
  }

  private static Path canonical(String directory) {
    return Unchecked.call(() -> new File(directory).getCanonicalFile().toPath());
  }
}
