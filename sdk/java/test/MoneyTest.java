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

    public void run(int index) throws Declined { SCRIPTS.get(index).accept(ref(getClass(), id()).target(Payment::refund)); }
    public void refund() { refunds++; }
    public int count() { return refunds; }
  }

  static class HeldPayment extends Payment {}

  record Ended(Failure error, int refunds) {}

  /** Runs a script, which gets the undo of its charge. */
  static <T extends Payment> Ended fails(Class<T> type, Consumer<Target<?, ?>> script) {
    SCRIPTS.add(script);
    Ref<T> actor = ref(type, "p" + SCRIPTS.size());
    var error = assertThrows(Failure.class, () -> actor.call(Payment::run, SCRIPTS.size() - 1));
    return new Ended(error, actor.call(Payment::count));
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Payment.class, HeldPayment.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aRefusalAfterATryWithoutAnAnswerKeepsTheUndoAndTheKey() {
    var keys = new CopyOnWriteArrayList<String>();
    var ended = fails(Payment.class, undo -> {
      try {
        act("charge", key -> {
          keys.add(key);
          throw keys.size() == 1 ? new Retry("time-out", Duration.ZERO) : new Declined("409");
        }, undo);
      } catch (Declined e) {
        throw keys.size() == 2 && outcomeUnknown(e) ? new Retry(e, Duration.ZERO) : e;
      }
    });
    assertEquals(List.of(true, 3, 1, 1), List.of(outcomeUnknown(ended.error), keys.size(), Set.copyOf(keys).size(), ended.refunds));
  }

  @Test
  void theRefusalOfAFirstTryIsCertain() {
    var ended = fails(Payment.class, undo -> act("charge", key -> { throw new Declined("402"); }, undo));
    assertEquals(List.of(false, 0), List.of(outcomeUnknown(ended.error), ended.refunds));
  }

  @Test
  void aRefusalAndARetryMeanTheSameInTheExceptionOfAFuture() {
    var tries = new AtomicInteger();
    var ended = fails(Payment.class, undo -> act("charge", key -> {
      if (tries.incrementAndGet() == 1) CompletableFuture.failedFuture(new Retry("503", Duration.ZERO)).get();
      CompletableFuture.failedFuture(new Declined("402")).join();
    }, undo));
    assertEquals(List.of("Declined", 2, true), List.of(ended.error.code(), tries.get(), outcomeUnknown(new CompletionException(ended.error))));
    ended = fails(Payment.class, undo -> act("charge", key -> CompletableFuture.failedFuture(new Declined("402")).get(), undo));
    assertEquals(List.of("Declined", 0), List.of(ended.error.code(), ended.refunds));
    ended = fails(HeldPayment.class, undo -> {
      act("charge", key -> {}, undo);
      CompletableFuture.failedFuture(current().get().attempt() == 1 ? new Retry("busy", Duration.ZERO) : new Declined("sold out")).join();
    });
    assertEquals(List.of("Declined", 1), List.of(ended.error.code(), ended.refunds));
  }

  @Test
  void aStrayInterruptIsAFailedTry() {
    var tries = new AtomicInteger();
    var ended = fails(Payment.class, undo -> act("write", String.class, key -> {
      if (tries.incrementAndGet() == 1) throw new InterruptedException();
      Thread.currentThread().interrupt();
      return "half of the text";
    }, undo, new Backoff().attempts(2).first(Duration.ofMillis(1))));
    assertEquals(List.of(2, true, 1), List.of(tries.get(), outcomeUnknown(ended.error), ended.refunds));
  }

  @Test
  void anErrorOf40MiBIsShortened() {
    var ended = fails(Payment.class, undo -> {
      act("charge", key -> {}, undo);
      throw new Declined("x".repeat(40 << 20));
    });
    assertEquals(List.of("Declined", 1), List.of(ended.error.code(), ended.refunds));
  }

  @Test
  void aResultThatIsNotDataParksTheInvocation() {
    var ended = fails(Payment.class, undo -> {
      try {
        act("charge", Object.class, key -> Thread.currentThread(), undo);
      } catch (RuntimeException e) {
        throw new Declined("caught");
      }
    });
    assertEquals(List.of("parked", 0), List.of(ended.error.code(), ended.refunds));
  }

  @Test
  void anUnexpectedExceptionRefundsUnlessTheTypeParksIt() {
    Consumer<Target<?, ?>> bug = undo -> {
      act("charge", key -> {}, undo);
      throw new IllegalStateException("a bug");
    };
    Ended sent = fails(Payment.class, bug), held = fails(HeldPayment.class, bug);
    assertEquals(List.of("", 1, "parked", 0), List.of(sent.error.code(), sent.refunds, held.error.code(), held.refunds));
  }
}
