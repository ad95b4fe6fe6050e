import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import pawl.*;

/** What a method that fails leaves behind, in memory and in the books. */
class FailedMethodsTest {
  static final Ref<Wallet> ANN = ref(Wallet.class, "ann");
  static volatile List<String> seen;
  static volatile Instant downUntil;

  @SuppressWarnings("serial")
  static class OverLimit extends Failure {
    OverLimit() { super("status 400"); }
  }

  static class Wallet extends Actor {
    int legacy = 5000, balance;
    PawlMap<String, Integer> notes;
    transient int used;

    @Override
    protected void activate() {
      if (now().isBefore(downUntil)) throw new IllegalStateException("the rates are down");
      seen.add("activate");
      balance += legacy;
      legacy = 0;
      used = 5000 - balance;
    }

    @Override
    protected void deactivate() throws InterruptedException {
      var list = seen;
      Thread.sleep(20);
      list.add("deactivate");
    }

    public int use(int cents) {
      used += cents;
      balance = 5000 - used;
      if (cents > 100) throw new OverLimit();
      return used;
    }

    public int decline(String after) {
      if (after.equals("map")) notes.put("a", 1);
      if (after.equals("tell")) ref(this).target(Wallet::use, 1).tell();
      if (after.equals("reminder")) ref(this).target(Wallet::use, 1).schedule("soon", When.every(Duration.ofHours(1)));
      if (after.equals("field")) used += 1000;
      throw new OverLimit();
    }

    public int pay(String declaration) {
      if (!declaration.equals("no write")) balance -= 100;
      act("wire", Boolean.class, key -> true, null, Map.<String, ActOption>of("read", Declaration.READ_STEP, "repeat", Declaration.REPEAT_STEP).getOrDefault(declaration, new Backoff()));
      throw new OverLimit();
    }

    public int buy(String method) {
      balance -= 100;
      ref(Shop.class, "s").call(Shop::ask, method);
      if (method.equals("decline")) return use(1);
      if (!method.equals("address")) throw new OverLimit();
      return 0;
    }

    public void note(String text) { seen.add(text); }
    public int address() { return balance; }
    public int show() { return balance; }
    @ReadOnly public int peek() { return balance; }
  }

  static class Shop extends Actor {
    public int ask(String method) {
      try {
        return switch (method) {
          case "decline" -> ANN.call(Wallet::decline, "field");
          case "address" -> ANN.call(Wallet::address);
          case "peek" -> ANN.call(Wallet::peek);
          default -> ANN.call(Wallet::show);
        };
      } catch (OverLimit e) {
        return 0;
      }
    }
  }

  static void play(int failures, Runnable scenario) {
    Exploration.of(Wallet.class, Shop.class).failures(failures).explore(() -> {
      seen = new CopyOnWriteArrayList<>();
      downUntil = Instant.EPOCH;
      scenario.run();
    });
  }

  static void fails(String pattern, int failures, Runnable scenario) {
    String text = assertThrows(AssertionError.class, () -> play(failures, scenario)).getMessage();
    assertTrue(text.matches("(?s).*" + pattern + ".*"), text);
  }

  @Test
  void theWritesOfActivateGoWithTheirObject() {
    play(0, () -> {
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::decline, ""));
      assertEquals(5000, ANN.call(Wallet::show));
      assertEquals(List.of("activate", "deactivate", "activate"), seen);
    });
  }

  @Test
  void aTransientFieldDoesNotOutliveTheFieldThatItCaches() {
    play(0, () -> {
      ANN.call(Wallet::use, 10);
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::use, 5000));
      assertEquals(11, ANN.call(Wallet::use, 1));
    });
  }

  @Test
  void onlyAnErrorWithoutWritesKeepsTheObject() {
    Map.of("nothing", 1, "map", 2, "tell", 2, "reminder", 2).forEach((after, activations) -> play(0, () -> {
      ANN.call(Wallet::show);
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::decline, after));
      ANN.call(Wallet::show);
      assertEquals(activations, Collections.frequency(seen, "activate"), after);
    }));
  }

  @Test
  void exploreFindsAFieldThatARefusalWithoutAWriteHasChanged() {
    fails("1011.*hint: Wallet/ann.decline failed without a write, so its actor stays in memory", 0, () -> {
      ANN.call(Wallet::use, 10);
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::decline, "field"));
      assertEquals(11, ANN.call(Wallet::use, 1));
    });
  }

  @Test
  void exploreFindsAFieldThatAFailedCallBackHasChanged() {
    fails("1011.*hint: the callback Wallet/ann.decline failed", 0, () -> {
      ANN.call(Wallet::use, 10);
      assertEquals(11, ANN.call(Wallet::buy, "decline"));
    });
  }

  @Test
  void exploreAlsoDropsEachActorAfterEachMethod() {
    fails("run 2, without any death.*hint: in this run each actor leaves memory after each method", 1, () -> {
      ANN.call(Wallet::show);
      ANN.call(Wallet::show);
      assertEquals(List.of("activate"), seen);
    });
  }

  static Runnable payment(String declaration) {
    return () -> {
      ANN.call(Wallet::show);
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::pay, declaration));
    };
  }

  @Test
  void exploreFailsOnAMethodThatWouldDiscardItsWritesAfterAnEffect() {
    fails("status 400.*holds its actor, because the action \"wire\" took effect", 0, payment("none"));
    for (String declaration : List.of("read", "repeat", "no write")) play(0, payment(declaration));
  }

  @Test
  void aCallBackThatOnlyReadsLeavesTheWritesOfTheWaitingMethodUnrecorded() {
    play(1, () -> {
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::buy, "show"));
      assertThrows(OverLimit.class, () -> ANN.call(Wallet::buy, "peek"));
      ANN.call(Wallet::buy, "address");
      assertEquals(4900, ANN.call(Wallet::show));
    });
  }

  @Test
  void tellsWaitInTheirOrderForAnActivateThatFails() {
    play(0, () -> {
      downUntil = now().plusSeconds(3);
      for (String text : List.of("1", "2", "3")) ANN.target(Wallet::note, text).start();
      Exploration.advance(Duration.ofSeconds(4));
      ANN.target(Wallet::note, "4").start();
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals(List.of("activate", "1", "2", "3", "4"), seen);
    });
  }
}
