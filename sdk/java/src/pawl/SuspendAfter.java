package pawl;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/** The value of PAWL_SUSPEND_AFTER, which has the same form in all languages. */
final class SuspendAfter {
  private static final Pattern PART = Pattern.compile("(\\d*\\.?\\d+)(ns|us|ms|s|m|h)");
  private static final Map<String, Double> NANOSECONDS = Map.of("ns", 1.0, "us", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);

  private SuspendAfter() {}

  /** Returns null for a variable that is empty or not set. */
  static Duration parse(String text) {
    if (text == null || text.isEmpty()) return null;
    if (!text.equals("0") && !PART.matcher(text).replaceAll("").isEmpty()) {
      throw new PawlError("bad_method", "PAWL_SUSPEND_AFTER is \"" + text + "\": write a duration such as 0, 1s or 2m");
    }
    return Duration.ofNanos(Math.round(PART.matcher(text).results().mapToDouble(p -> Double.parseDouble(p.group(1)) * NANOSECONDS.get(p.group(2))).sum()));
  }
}
