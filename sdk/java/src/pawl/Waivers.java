package pawl;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The differences that this package finds itself, and for which an operator has let a workflow's run continue. The engine records them. */
final class Waivers {
  private static final int LONGEST_CAUSE = 400; // characters

  final Set<Object> causes = ConcurrentHashMap.newKeySet();
  private final boolean accepts;

  Waivers(Message run) {
    if (run.get("waived") instanceof List<?> waived) causes.addAll(waived);
    accepts = run.has("accepts");
  }

  /** Parks a run, unless an operator has accepted the cause. That is one of the {@link StoredTexts}. */
  static void parkUnlessWaived(Run run, String cause, String why) {
    Waivers waivers = run.replay == null ? null : run.replay.waivers;
    if (waivers != null && waivers.accepts) waive(run, cause);
    if (waivers == null || !waivers.causes.contains(shortened(cause))) throw run.park(why + ", or resume it with --accept recorded to continue with the code as it is");
  }

  static void waive(Run run, String cause) {
    if (run.replay.waivers.causes.add(shortened(cause))) run.report(Message.of("waive").with("name", shortened(cause)));
  }

  /** Returns the rest of each cause that begins with a text. */
  Stream<String> behind(String prefix) {
    return causes.stream().map(String::valueOf).filter(cause -> cause.startsWith(prefix)).map(cause -> cause.substring(prefix.length()));
  }

  private static String shortened(String cause) {
    return cause.substring(0, Math.min(cause.length(), LONGEST_CAUSE));
  }
}
