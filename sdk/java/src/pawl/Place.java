package pawl;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the application's code in a stack. */
final class Place {
  private static final Pattern LIBRARY = Pattern.compile("(pawl|java|jdk|sun|kotlin|org\\.(junit|opentest4j|assertj|hamcrest|testng))\\..*");

  private Place() {}

  /** Returns file and line, or "". */
  static String of(Throwable e) {
    return frameIn(e.getStackTrace()).map(Place::of).orElse("");
  }

  static String of(StackTraceElement frame) {
    return frame.getFileName() + ":" + frame.getLineNumber();
  }

  static Optional<StackTraceElement> frameIn(StackTraceElement[] stack) {
    return Stream.of(stack).filter(frame -> !LIBRARY.matcher(frame.getClassName()).matches()).findFirst();
  }

  /** Returns the place in brackets, for a message, or "". */
  static String at(Throwable e) {
    String place = of(e);
    return place.isEmpty() ? "" : " (" + place + ")";
  }
}
