package pawl;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The threads of the package. None keeps the JVM alive. */
final class Threads {
  private Threads() {}

  static Thread daemon(String name, Runnable work) {
    var thread = new WatchedThread(name, work);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns virtual threads from Java 21 on, and a pool before. The engine limits the number of methods. */
  static ExecutorService forMethods() {
    try {
      return (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    } catch (ReflectiveOperationException e) {
      return Executors.newCachedThreadPool(work -> daemon("pawl method", work));
    }
  }
}
