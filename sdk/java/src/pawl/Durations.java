package pawl;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/** Durations as people type them. The engine reads the same forms: internal/sys/human/testdata/durations.json. */
final class Durations {
  private static final Pattern TERM = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+) *(\\p{L}+) *");
  private static final Pattern WHOLE = Pattern.compile("[+-]?(0|(" + TERM + ")+)");

  private Durations() {}

  /** Reads the value of a variable or an annotation, which must not be negative. Returns null for a text that is empty or null. */
  static Duration ofSetting(String what, String text) {
    if (text == null || text.isEmpty()) return null;
    Duration duration = parse(text);
    if (duration == null || duration.isNegative()) throw new PawlError("bad_method", what + " is \"" + text + "\": write a duration such as 0, 1s or 2m");
    return duration;
  }

  /** Returns null if the text is no duration. */
  static Duration parse(String text) {
    double sum = TERM.matcher(text).results().mapToDouble(term -> Double.parseDouble(term.group(1)) * nanosecondsOf(term.group(2))).sum();
    if (Double.isNaN(sum) || !WHOLE.matcher(text.strip()).matches()) return null;
    return Duration.ofNanos(Math.round(text.strip().startsWith("-") ? -sum : sum));
  }

  private static double nanosecondsOf(String unit) {
    return switch (unit.toLowerCase(Locale.ROOT)) {
      case "ns" -> 1;
      case "us", "µs", "μs" -> 1e3;
      case "ms" -> 1e6;
      case "s", "sec", "secs", "second", "seconds" -> 1e9;
      case "m", "min", "mins", "minute", "minutes" -> unit.equals("M") ? Double.NaN : 60e9; // M may mean months
      case "h", "hr", "hrs", "hour", "hours" -> 3600e9;
      case "d", "day", "days" -> 86400e9;
      case "w", "week", "weeks" -> 604800e9;
      default -> Double.NaN;
    };
  }
}
