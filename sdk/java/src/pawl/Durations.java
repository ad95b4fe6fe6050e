package pawl;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/** Durations in variables and annotations, which have the same form in all languages. */
final class Durations {
  private static final Pattern PART = Pattern.compile("(\\d*\\.?\\d+)(ns|us|ms|s|m|h)");
  private static final Map<String, Double> NANOSECONDS = Map.of("ns", 1.0, "us", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);

  private Durations() {}

  /** Returns null for a text that is empty or null. */
  static Duration parse(String what, String text) {
    if (text == null || text.isEmpty()) return null;
    if (!text.equals("0") && !PART.matcher(text).replaceAll("").isEmpty()) {
      throw new PawlError("bad_method", what + " is \"" + text + "\": write a duration such as 0, 1s or 2m");
    }
    return Duration.ofNanos(Math.round(PART.matcher(text).results().mapToDouble(p -> Double.parseDouble(p.group(1)) * NANOSECONDS.get(p.group(2))).sum()));
  }
}
