package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The recorded clock and the random values of a workflow's run. */
final class Replay {
  final Waivers waivers;
  private final String seed;
  private final Map<String, Integer> draws = new HashMap<>(); // by name; guarded by the turn
  private volatile long now; // in milliseconds since 1970
  volatile boolean replays; // an earlier attempt has run the code that runs now

  Replay(Message run) {
    seed = run.text("seed");
    waivers = new Waivers(run);
    update(run);
  }

  /** Returns null in an action, and outside of workflows. */
  static Replay current() {
    Run run = Context.get().workflow();
    return run == null ? null : run.replay;
  }

  void update(Message m) {
    if (!m.has("now")) return;
    now = m.number("now");
    replays = m.has("replays");
  }

  /** Sets the clock for a new end that the engine does not answer, and returns it. */
  long advance() {
    replays = false;
    return now = Math.max(now, present().toEpochMilli());
  }

  static Instant now() {
    Replay replay = current();
    return replay == null ? present() : Instant.ofEpochMilli(replay.now);
  }

  private static Instant present() {
    var virtual = App.virtual();
    return virtual == null || virtual.now == null ? Instant.now() : virtual.now;
  }

  static double random(String name) {
    return Context.get().workflow() == null ? Math.random() : (draw(name).getLong() >>> 11) * 0x1p-53;
  }

  static UUID uuid(String name) {
    if (Context.get().workflow() == null) return UUID.randomUUID();
    ByteBuffer bytes = draw(name);
    bytes.put(6, (byte) (bytes.get(6) & 0x0f | 0x40)).put(8, (byte) (bytes.get(8) & 0x3f | 0x80)); // the version and the variant
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  private static ByteBuffer draw(String name) {
    Replay replay = current();
    String source = replay.seed + "\n" + name + "\n" + replay.draws.merge(Objects.requireNonNull(name), 1, Integer::sum);
    return ByteBuffer.wrap(Unchecked.call(() -> MessageDigest.getInstance("SHA-256")).digest(source.getBytes(UTF_8)));
  }

  static boolean patched(String name) {
    if (Context.get().workflow() == null) return true;
    return Context.request(Message.of("patched").with("name", Objects.requireNonNull(name)).with("stack", stack())).value(Codec.of(Boolean.class), null);
  }

  /** Returns a text that is the same for all calls from one place in the application. */
  private static String stack() {
    int hash = StackWalker.getInstance().walk(frames -> frames.map(f -> f.getClassName() + ":" + f.getLineNumber()).toList()).hashCode();
    return Integer.toString(hash);
  }
}
