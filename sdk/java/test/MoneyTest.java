import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Charges and refunds on the real engine, which PAWL_BIN names. */
class MoneyTest {
  static final class Declined extends Failure {
    final String body;

    Declined(String body) {
      super(body);
      this.body = body;
    }
  }

  static final List<Consumer<Target<?, ?>>> SCRIPTS = new CopyOnWriteArrayList<>();

  static class Payment extends Actor {
    int refunds;

    public void run(int index) throws Declined { SCRIPTS.get(index).accept(ref(this).target(Payment::refund)); }
    public void refund() { refunds++; }
    public int count() { return refunds; }
  }

  record Ended(RuntimeException error, int refunds) {
    String code() { return assertInstanceOf(PawlException.class, error).code(); }
  }

  /** Runs a script, which gets the undo of its charge. */
  static Ended fails(Consumer<Target<?, ?>> script) {
    SCRIPTS.add(script);
    var actor = ref(Payment.class, "p" + SCRIPTS.size());
    var error = assertThrows(RuntimeException.class, () -> actor.call(Payment::run, SCRIPTS.size() - 1));
    return new Ended(error, actor.call(Payment::count));
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Payment.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aRefusalAfterATryWithoutAnAnswerKeepsTheUndoAndTheKey() {
    var keys = new CopyOnWriteArrayList<String>();
    var ended = fails(undo -> {
      try {
        act("charge", key -> {
          keys.add(key);
          throw keys.size() == 1 ? new Retry("time-out", Duration.ZERO) : new Declined("409");
        }, undo);
      } catch (RuntimeException e) {
        throw keys.size() == 2 && outcomeUnknown(e) ? new Retry(e, Duration.ZERO) : e;
      }
    });
    assertEquals(List.of(true, 3, 1, 1), List.of(outcomeUnknown(ended.error), keys.size(), Set.copyOf(keys).size(), ended.refunds));
  }

  @Test
  void theRefusalOfAFirstTryIsCertain() {
    var ended = fails(undo -> act("charge", key -> { throw new Declined("402"); }, undo));
    assertEquals(List.of(false, 0), List.of(outcomeUnknown(ended.error), ended.refunds));
  }

  @Test
  void aRefusalAndARetryMeanTheSameInTheExceptionOfAFuture() {
    var tries = new AtomicInteger();
    var ended = fails(undo -> act("charge", key -> {
      if (tries.incrementAndGet() == 1) CompletableFuture.failedFuture(new Retry("503", Duration.ZERO)).get();
      CompletableFuture.failedFuture(new Declined("402")).join();
    }, undo));
    assertEquals(List.of(true, 2, true), List.of(ended.error.getMessage().contains("402"), tries.get(), outcomeUnknown(new CompletionException(ended.error))));
    ended = fails(undo -> act("charge", key -> CompletableFuture.failedFuture(new Declined("402")).get(), undo));
    assertEquals(List.of("Declined", 0), List.of(ended.code(), ended.refunds));
    ended = fails(undo -> {
      act("charge", key -> {}, undo);
      CompletableFuture.failedFuture(current().get().attempt() == 1 ? new Retry("busy", Duration.ZERO) : new Declined("sold out")).join();
    });
    assertEquals(List.of("Declined", 1), List.of(ended.code(), ended.refunds));
  }

  @Test
  void aStrayInterruptIsAFailedTry() {
    var tries = new AtomicInteger();
    var ended = fails(undo -> act("write", String.class, key -> {
      if (tries.incrementAndGet() == 1) throw new InterruptedException();
      Thread.currentThread().interrupt();
      return "half of the text";
    }, undo, new Backoff().attempts(2).first(Duration.ofMillis(1))));
    assertEquals(List.of(2, true, 1), List.of(tries.get(), outcomeUnknown(ended.error), ended.refunds));
  }

  @Test
  void anErrorOf40MiBIsShortened() {
    var ended = fails(undo -> {
      act("charge", key -> {}, undo);
      throw new Declined("x".repeat(40 << 20));
    });
    assertEquals(List.of("Declined", 1), List.of(ended.code(), ended.refunds));
  }

  @Test
  void aResultThatIsNotDataParksTheInvocation() {
    var ended = fails(undo -> {
      try {
        act("charge", Object.class, key -> Thread.currentThread(), undo);
      } catch (RuntimeException e) {
        throw new Declined("caught");
      }
    });
    assertEquals(List.of("parked", 0), List.of(ended.code(), ended.refunds));
  }

  @Test
  void anUnexpectedExceptionParksAndRefundsNothing() {
    var ended = fails(undo -> {
      act("charge", key -> {}, undo);
      throw new IllegalStateException("a bug");
    });
    assertEquals(List.of("parked", 0), List.of(ended.code(), ended.refunds));
  }
}
