package pawl;

import java.io.File;
import java.util.regex.Pattern;

/** Warns of a test that hosts code without the fixture. Pawl changes no engine by itself, since a test may mean the one that it has. */
final class TestRunners {
  private static final Pattern RUNNER = Pattern.compile("(org\\.(junit|testng|spockframework|springframework\\.test)|junit\\.framework|io\\.(kotest|cucumber))\\..*");

  private TestRunners() {}

  static void checkHosting(String engine) {
    if (!StackWalker.getInstance().walk(frames -> frames.anyMatch(frame -> RUNNER.matcher(frame.getClassName()).matches())) || isTemporary(engine)) return;
    String shown = engine.replaceFirst("(?s)://[^/]*@", "://").replaceFirst("(?s)\\?.*", "").replaceFirst("(?s)://.*@", "://"); // without passwords, also unescaped ones
    Misuse.logOnce("a test on " + shown, "a test hosts workflows or actors on the engine " + shown + ", so it may take real work and run it against its mocks. "
        + "Give the tests their own engine: add the dependency io.github.pawl-go:pawl-test with the scope test, and run them on the JUnit Platform");
  }

  private static boolean isTemporary(String engine) {
    String directory = Dialer.directoryOf(engine);
    return !directory.isEmpty() && Unchecked.call(() -> new File(directory).getCanonicalFile().toPath().startsWith(new File(System.getProperty("java.io.tmpdir")).getCanonicalPath()));
  }
}
