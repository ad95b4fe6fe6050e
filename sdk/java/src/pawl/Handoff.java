package pawl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A method that may hand a lambda to another thread. That thread is no part of the method, and its future swallows the
 * error of an act or a tell in it. So the error also fails the runs of the method that the thread's stack points to. The
 * thread may begin after the method has returned: the first run therefore waits a moment for it, and so do all runs once
 * the mistake has been seen.
 */
final class Handoff {
  private static final long PATIENCE = 200; // milliseconds
  private static final Pattern STARTERS = Pattern.compile("runAsync|supplyAsync|concurrent/(Scheduled)?Executor|ForkJoin|java/lang/Runnable|TimerTask");
  private static final Map<Method, Optional<Handoff>> ALL = new ConcurrentHashMap<>();

  final Set<Run> runs = ConcurrentHashMap.newKeySet();
  private final Method method;
  private volatile boolean suspect = true, guilty;

  private Handoff(Method method) {
    this.method = method;
  }

  /** Returns null unless the method has a lambda, and its class names a way to start work on another thread. */
  static Handoff of(Method method) {
    return ALL.computeIfAbsent(method, m -> Optional.of(new Handoff(m)).filter(Handoff::possible)).orElse(null);
  }

  private boolean possible() {
    Class<?> owner = method.getDeclaringClass();
    if (Stream.of(owner.getDeclaredMethods()).noneMatch(m -> hasLambda(m.getName()))) return false;
    try (var file = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
      return file != null && STARTERS.matcher(new String(file.readAllBytes(), ISO_8859_1)).find();
    } catch (IOException e) {
      return false;
    }
  }

  /** The compilers of Java and Kotlin name a lambda after its method. */
  private boolean hasLambda(String name) {
    return name.startsWith("lambda$" + method.getName() + "$") || name.startsWith(method.getName() + "$lambda");
  }

  /** Gives the threads of a run that has returned the time to show their mistake. */
  void settle(Run run) throws InterruptedException {
    for (long waited = 0; (suspect || guilty) && run.mistake == null && waited < PATIENCE; waited += 5) Thread.sleep(5);
    suspect = false;
  }

  /** Fails the running methods whose lambda uses something on this thread that works only in a method. */
  static void blame(String use) {
    var here = new Throwable();
    for (var handoff : ALL.values().stream().flatMap(Optional::stream).toList()) {
      Stream.of(here.getStackTrace())
          .filter(frame -> frame.getClassName().equals(handoff.method.getDeclaringClass().getName()) && handoff.hasLambda(frame.getMethodName()))
          .findFirst().ifPresent(frame -> handoff.fail(use + " is used on another thread" + Place.at(here) + ", and does not run"));
    }
  }

  private void fail(String text) {
    guilty = true;
    Log.warn(text);
    for (Run run : runs) run.mistake = new PawlError("not_in_method", "in " + run + ", " + text + ": use it on the thread of the method, and go() for several calls at once");
  }
}
