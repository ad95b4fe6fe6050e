package pawl;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Follows the errors of steps through the code, so that the end of a run can say which of them it passes on. */
final class Sources {
  private static final Map<Key, List<?>> STEPS = new ConcurrentHashMap<>();
  private static final ReferenceQueue<Throwable> COLLECTED = new ReferenceQueue<>();

  /** A WeakHashMap would confuse the exceptions of two steps whose class defines equals. */
  private static final class Key extends WeakReference<Throwable> {
    private final int hash;

    Key(Throwable e) {
      super(e, COLLECTED);
      hash = System.identityHashCode(e);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return this == other || other instanceof Key key && get() != null && get() == key.get();
    }
  }

  private Sources() {}

  /** Notes that an exception was made from an error of the protocol. */
  static <E extends Throwable> E note(E e, Message problem) {
    for (Object key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) STEPS.remove(key);
    if (problem.get("steps") instanceof List<?> steps) STEPS.put(new Key(e), steps);
    return e;
  }

  /** Returns the steps whose errors an exception is, or has among its causes and suppressed exceptions. Without any it returns null. */
  static List<Object> stepsOf(Throwable thrown) {
    var steps = new ArrayList<Object>();
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (var open = new ArrayDeque<>(List.of(thrown)); !open.isEmpty(); ) {
      Throwable e = open.remove();
      if (!seen.add(e)) continue;
      steps.addAll(STEPS.getOrDefault(new Key(e), List.of()));
      if (e.getCause() != null) open.add(e.getCause());
      Collections.addAll(open, e.getSuppressed());
    }
    return steps.isEmpty() ? null : steps;
  }
}
