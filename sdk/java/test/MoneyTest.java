import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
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

  @ParkOnPanic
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
