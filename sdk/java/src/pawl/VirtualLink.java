package pawl;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A link to pawl embed --explore, whose engine is in memory. Its time passes only while all code of this process waits for it. */
abstract class VirtualLink extends Link {
  private static final long REST_PATIENCE = TimeUnit.SECONDS.toNanos(5);

  volatile Instant now;
  volatile boolean concurrent; // code continues while its requests are unanswered, which the engine cannot see

  VirtualLink(List<String> flags, String outbox, Options options) {
    super(() -> Dialer.child(flags, Map.of("PAWL_OUTBOX", outbox)), options);
  }

  /** Reports whether all code waits for answers. */
  abstract boolean atRest();

  void advance(Duration by) {
    request(Message.of("advance").with("within", by), null).await();
  }

  /** The engine speaks first. */
  @Override
  void opened() throws IOException {
    if (leaving) throw new EOFException();
  }

  /** Says hello to an engine that just started. */
  final void greet() throws IOException {
    super.opened();
  }

  @Override
  void pause(IOException why) throws IOException {
    throw why;
  }

  @Override
  final void take(Message m) throws IOException {
    if (m.has("at")) now = Instant.parse(m.text("at"));
    handle(m);
  }

  /** Handles a message whose time is set. */
  void handle(Message m) throws IOException {
    if (m.text("op").equals("ping")) {
      for (long began = System.nanoTime(); concurrent && !atRest() && System.nanoTime() - began < REST_PATIENCE; ) LockSupport.parkNanos(50_000);
    }
    super.take(m);
  }
}
