package pawl;

import java.util.List;
import java.util.Optional;

/** Examines the outcome with which an operator has settled an action. The engine records that outcome only if it fits. */
final class Finding {
  private static final String RESULT = "the result";
  private static final List<Class<?>> NULLABLE = List.of(Void.class, void.class, Object.class, Optional.class);

  private Finding() {}

  /** Returns the fields of the acted. */
  static Message verdictOn(Run run, Message finding, Codec result) {
    String reason;
    try {
      reason = finding.has("refusal") ? unknownClass(run, finding.text("refusal")) : unfitValue(finding, result);
    } catch (RuntimeException e) {
      reason = e instanceof Mismatch ? e.getMessage() : e.toString();
    }
    return new Message().with("finding", true).with("text", reason);
  }

  private static String unknownClass(Run run, String code) {
    if (run.type().failure(code) != null) return null;
    return "no Failure with the code " + code + " is in the throws or the package of " + run.type().of.getSimpleName() + ": use such a class, or Failure for a declared error without a class";
  }

  private static String unfitValue(Message finding, Codec result) {
    Json given = finding.get("value");
    Object value = result.read(RESULT, given);
    if (given == null || value == null) {
      return !NULLABLE.contains(result.type) ? RESULT + " is null, and the code needs a " + result.type.getSimpleName() : null;
    }
    List<String> gaps = LostMembers.gaps(given, result.writeUncompared(RESULT, value));
    if (!gaps.isEmpty()) return RESULT + " lacks fields of " + result.type.getSimpleName() + ": " + String.join(", ", gaps);
    List<String> lost = Readings.lost(given, result, value, true);
    return lost.isEmpty() ? null : RESULT + lost.get(0) + " is not a field of its type";
  }
}
