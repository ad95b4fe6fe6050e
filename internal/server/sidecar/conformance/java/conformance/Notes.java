package conformance;

import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.json.JsonValue;

/** Passes the values of tells, reminders and events from their methods to the case that waits for them. */
final class Notes {
  private static final Map<String, BlockingQueue<JsonValue>> BY_NAME = new ConcurrentHashMap<>();

  private Notes() {}

  static void add(String name, JsonValue value) {
    named(name).add(value);
  }

  /** Waits for the next value of a name; returns null after a minute. */
  static JsonValue next(String name) throws InterruptedException {
    return named(name).poll(1, TimeUnit.MINUTES);
  }

  private static BlockingQueue<JsonValue> named(String name) {
    return BY_NAME.computeIfAbsent(name, n -> new LinkedBlockingQueue<>());
  }
}
