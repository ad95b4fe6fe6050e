package pawl;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the answer of an HTTP server in the exception of a client, such as those of Spring, Feign, Retrofit and JAX-RS. It goes by the
 * names of methods, since the clients need not be installed.
 */
final class HttpAnswer {
  private static final String HEADER = "Retry-After";
  private static final long LONGEST_WAIT = Duration.ofDays(1).toSeconds();

  private HttpAnswer() {}

  /** Returns the Retry-After of an exception with the status 429 or 503, or of such a cause. It is null without a valid one. */
  static Duration retryAfter(Throwable e) {
    return Stream.iterate(e, cause -> cause != null && !(cause instanceof PawlException), Throwable::getCause).limit(8)
        .filter(cause -> !Shape.ofJdk(cause.getClass()))
        .flatMap(cause -> Stream.concat(Stream.of(cause), results(cause, "getResponse", "response")))
        .filter(HttpAnswer::asksToWait)
        .flatMap(answer -> results(answer, "getResponseHeaders", "responseHeaders", "getHeaders", "headers"))
        .flatMap(HttpAnswer::valuesOfHeader).flatMap(text -> parse(text.toString().strip()).stream()).findFirst().orElse(null);
  }

  private static boolean asksToWait(Object answer) {
    return results(answer, "getStatusCode", "statusCode", "getStatus", "status", "getCode", "code")
        .flatMap(status -> status instanceof Integer ? Stream.of(status) : results(status, "value"))
        .anyMatch(status -> status.equals(429) || status.equals(503));
  }

  private static Stream<?> valuesOfHeader(Object headers) {
    Stream<?> found = headers instanceof Map<?, ?> map
        ? map.entrySet().stream().filter(entry -> HEADER.equalsIgnoreCase(String.valueOf(entry.getKey()))).map(Map.Entry::getValue)
        : Stream.of("getFirst", "values", "allValues").flatMap(name -> invoke(headers, name, HEADER).stream());
    return found.flatMap(value -> value instanceof Collection<?> values ? values.stream() : Stream.of(value)).filter(Objects::nonNull);
  }

  private static Optional<Duration> parse(String text) {
    try {
      long seconds = text.matches("\\d{1,18}") ? Long.parseLong(text)
          : Duration.between(Instant.now(), DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from)).toSeconds() + 1;
      return Optional.of(Duration.ofSeconds(Math.min(Math.max(seconds, 0), LONGEST_WAIT)));
    } catch (DateTimeParseException invalid) {
      return Optional.empty();
    }
  }

  private static Stream<Object> results(Object of, String... methods) {
    return Stream.of(methods).flatMap(name -> invoke(of, name).stream());
  }

  private static Optional<Object> invoke(Object of, String name, String... arguments) {
    try {
      Method method = of.getClass().getMethod(name, Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new));
      method.trySetAccessible(); // its class may not be public
      return Optional.ofNullable(method.invoke(of, (Object[]) arguments));
    } catch (ReflectiveOperationException | LinkageError absent) {
      return Optional.empty();
    }
  }
}
