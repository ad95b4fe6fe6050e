package pawl;

/** The platform threads of the package. None keeps the JVM alive. */
final class Threads {
  private Threads() {}

  static Thread daemon(String name, Runnable work) {
    return Thread.ofPlatform().name(name).daemon().inheritInheritableThreadLocals(false).unstarted(work);
  }
}
