import static java.time.Duration.ofDays;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.net.ConnectException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import pawl.*;

/** Undo functions, undoFinally, and the order of undos. */
class UndoFunctionTest {
  static final Map<String, String> OUTSIDE = Collections.synchronizedMap(new LinkedHashMap<>()); // honours idempotency keys

  record Receipt(List<Integer> cents) {}

  static Receipt charge(int cents, String key) throws ConnectException {
    if (cents == 0) throw new ConnectException();
    OUTSIDE.put(key, "charge " + cents);
    return new Receipt(List.of(cents));
  }

  static void lock(String door, String key) {
    OUTSIDE.put(key, "lock " + door);
  }

  static class Refund extends UndoFunction<Integer, Receipt> {
    @Override
    public void run(Integer cents, String key, Receipt receipt) {
      if (cents == 13) throw new Failure("403");
      OUTSIDE.put("-" + key, (new Receipt(List.of(cents)).equals(receipt) ? "refund " : "cancel ") + cents);
    }
  }

  static class Unlock extends UndoFunction<String, Void> {
    @Override
    public void run(String door, String key, Void result) {
      OUTSIDE.put("-" + key, "unlock " + door);
    }
  }

  static class Porter extends Actor {
    public void close(String door) {
      act("close", key -> OUTSIDE.put(key, "close " + door));
    }
  }

  static class Order extends Workflow {
    public void run(int cents) {
      if (cents < 0) {
        for (String door : List.of("a", "b")) {
          actOn("lock", UndoFunctionTest::lock, door, undoFinally(Unlock.class));
          dropUndos();
        }
        return;
      }
      actOn("lock", UndoFunctionTest::lock, "a", undoFinally(Unlock.class));
      try {
        actOn("charge", Receipt.class, UndoFunctionTest::charge, cents, undo(Refund.class), new Backoff().attempts(1));
      } catch (Exception e) {
        throw new Failure("gave up");
      }
      actOn("open", UndoFunctionTest::lock, "b", ref(Porter.class, "p").target(Porter::close, "b").asFinally());
      sleep("pack", ofDays(1));
      if (cents < 100) throw new Failure("too little");
    }
  }

  /** Checks what the outside has seen, in each schedule. */
  static void play(int cents, int deaths, String want) {
    Exploration.of(Order.class, Refund.class, Unlock.class, Porter.class).failures(deaths).explore(() -> {
      OUTSIDE.clear();
      ref(Order.class, "a").start(Order::run, cents);
      advance(ofDays(2));
      try {
        runs(Order.class).waitUndos("a");
      } catch (PawlError e) {
        OUTSIDE.put("error", e.code());
      }
      assertEquals(want, String.join(", ", OUTSIDE.values()));
    });
  }

  @Test
  void aSuccessSendsOnlyTheFinallys() {
    play(100, 1, "lock a, charge 100, lock b, close b, unlock a");
  }

  @Test
  void anErrorSendsAllUndosTheLastFirst() {
    play(5, 0, "lock a, charge 5, lock b, close b, refund 5, unlock a");
  }

  @Test
  void aRefusedUndoIsParkedAndHoldsUpNoOther() {
    var parked = assertThrows(AssertionError.class, () -> play(13, 0, "lock a, charge 13, lock b, close b, unlock a, parked"));
    assertTrue(parked.getMessage().matches("(?s).*the undo \\S+ is parked, and needs an operator.*"), parked.getMessage());
  }

  @Test
  void dropUndosWaitsForTheFinallys() {
    play(-1, 1, "lock a, unlock a, lock b, unlock b");
  }

  @Test
  void aStepInDoubtHasNoResult() {
    play(0, 0, "lock a, cancel 0, unlock a");
  }
}
