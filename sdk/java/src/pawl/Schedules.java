package pawl;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Lists, pauses, triggers and backfills schedules. */
final class Schedules {
  record Page(List<ScheduleInfo> schedules, String next) {}

  private Schedules() {}

  /** A null id selects the whole type. */
  static List<ScheduleInfo> list(String type, String id) {
    var all = new ArrayList<ScheduleInfo>();
    String cursor = null;
    do {
      Page page = operate("schedules", new Message().with("type", type).with("id", id).with("cursor", cursor), Page.class);
      all.addAll(page.schedules());
      cursor = page.next();
    } while (cursor != null);
    return List.copyOf(all);
  }

  static void pause(Ref<?> of, String name, boolean paused) {
    operate("pause_schedule", named(of, name).with("paused", paused), Object.class);
  }

  static String trigger(Ref<?> of, String name, String key) {
    return operate("trigger_schedule", named(of, name).with("key", Objects.requireNonNull(key, "the key of a trigger")), String.class);
  }

  static Backfilled backfill(Ref<?> of, String name, Instant from, Instant until, boolean repeat) {
    var range = named(of, name).with("key", newKey()).with("from", from).with("until", until);
    return operate("backfill_schedule", repeat ? range.with("repeat", true) : range, Backfilled.class);
  }

  /** Returns a key by which the engine knows a request that the next connection sends again. */
  static String newKey() {
    return UUID.randomUUID().toString();
  }

  private static Message named(Ref<?> of, String name) {
    return new Message().with("to", of.to()).with("name", Objects.requireNonNull(name, "the name of a schedule"));
  }

  /** An action sends the request as a client does. */
  static <T> T operate(String name, Message input, Class<T> result) {
    if (Context.get().action() != null) return new Context(null, null, null).within(() -> operate(name, input, result));
    return Context.request(Message.of("operate").with("name", name).with("input", input)).value(Codec.of(result), null);
  }
}
