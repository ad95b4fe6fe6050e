package pawl;

import java.util.stream.Stream;

/** Names a System.exit in hosted code, as a library for command lines may make. The JVM offers no way to turn it into a failed attempt. */
final class Exits {
  private Exits() {}

  /** Is for the shutdown hook. It writes to the standard error, since other hooks close the loggers meanwhile. */
  static void report(Run run) {
    for (Thread thread : run.threads()) {
      StackTraceElement[] stack = thread.getStackTrace();
      if (Stream.of(stack).noneMatch(frame -> frame.getClassName().equals("java.lang.Runtime") && frame.getMethodName().equals("exit"))) continue;
      System.err.println("pawl: " + Place.frameIn(stack).map(frame -> Place.of(frame) + ": ").orElse("") + "System.exit in " + run.actor()
          + " ends this process, and that code runs again in the next one: throw an exception instead");
    }
  }
}
