package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The time and the random values that are the same in each attempt of a method or a workflow. */
final class Steady {
  private final String seed;
  private final long start;
  private final Map<String, Integer> draws = new HashMap<>(0); // by name; guarded by the turn
  private boolean inActivate;
  volatile long now; // in milliseconds since 1970

  private Steady(String seed, long start) {
    this.seed = seed;
    this.start = now = start;
  }

  /** Returns null for a read-only method. */
  static Steady of(Message run) {
    String seed = run.get(run.has("seed") ? "seed" : "method_seed");
    return seed == null ? null : new Steady(seed, run.number("now"));
  }

  /** Returns null in an action, a read-only method or a client. */
  private static Steady current() {
    var c = Context.get();
    return c.run() == null || c.action() != null ? null : c.run().steady;
  }

  /** Only some attempts run the hook activate, so it must shift none of the method's values. */
  void beginActivate() {
    inActivate = true;
  }

  void endActivate() {
    inActivate = false;
    now = start;
  }

  /** Takes the time at which a step has ended, and returns the new time. */
  long advance(long to) {
    return now = Math.max(now, to);
  }

  /** Sets the clock for a new end that the engine does not answer, and returns it. */
  long advanceToPresent() {
    return advance(present().toEpochMilli());
  }

  static Instant now() {
    Steady steady = current();
    return steady == null ? present() : Instant.ofEpochMilli(steady.now);
  }

  static Instant arrived() {
    Message run = Objects.requireNonNullElseGet(Context.get().run(), () -> Context.running("arrived")).message;
    return Instant.ofEpochMilli(run.number(run.has("arrived") ? "arrived" : "now"));
  }

  private static Instant present() {
    var virtual = App.virtual();
    return virtual == null || virtual.now == null ? Instant.now() : virtual.now;
  }

  static double random(String name) {
    Steady steady = current();
    return steady == null ? Math.random() : (steady.draw(name).getLong() >>> 11) * 0x1p-53;
  }

  static UUID uuid(String name) {
    Steady steady = current();
    if (steady == null) return UUID.randomUUID();
    ByteBuffer bytes = steady.draw(name);
    bytes.put(6, (byte) (bytes.get(6) & 0x0f | 0x40)).put(8, (byte) (bytes.get(8) & 0x3f | 0x80)); // the version and the variant
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  private ByteBuffer draw(String name) {
    String sequence = (inActivate ? "activate\n" : "") + Objects.requireNonNull(name);
    String source = seed + "\n" + sequence + "\n" + draws.merge(sequence, 1, Integer::sum);
    return ByteBuffer.wrap(Unchecked.call(() -> MessageDigest.getInstance("SHA-256")).digest(source.getBytes(UTF_8)));
  }
}
