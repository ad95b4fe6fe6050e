import static java.time.Duration.*;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import pawl.*;

/** Requests between runs, and the ends of requests, on virtual time. */
class RequestsTest {
  static final Ref<Stock> STOCK = ref(Stock.class, "a");
  static final Ref<Purchase> PURCHASE = ref(Purchase.class, "p");
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

  record Wish(String item, boolean asStep) {}

  static class PutBack extends UndoFunction<String, String> {
    public void run(String item, String key, String reply) { EFFECTS.add("put back"); }
  }

  static class Stock extends Workflow {
    public void run(int closedMinutes) {
      sleep("closed", ofMinutes(closedMinutes));
      var reserve = ask("reserve", String.class, null, null);
      String item = reserve.await();
      sleep("fetch", ofHours(1));
      act("reserve", Boolean.class, key -> EFFECTS.add("reserve"));
      reserve.reply("a " + item);
    }
  }

  static class Purchase extends Workflow {
    public String run(Wish wish) {
      String reply = wish.asStep() ? STOCK.request("reserve", wish.item(), String.class, null, undo(PutBack.class))
          : actOn("ask", String.class, (item, key) -> STOCK.request("reserve", item, key, String.class, null), wish.item(), undo(PutBack.class));
      sleep("pack", ofSeconds(1));
      return reply;
    }
  }

  record Odd(int number) {
    Odd {
      if (number % 2 == 0) throw new IllegalArgumentException(number + " is even");
    }
  }

  record Seat(int number) {}

  static class Show extends Workflow {
    public void run() {
      while (true) {
        var book = ask("book", Odd.class, null, null);
        try {
          book.reply(book.await().number());
          break;
        } catch (PawlError e) {
          if (!e.code().equals("bad_payload")) throw e;
        }
      }
      refuseRequests("book");
      sleep("tour", ofDays(365));
    }
  }

  /** Plays a scenario for each form of a request, half an hour after a purchase has made it. */
  static void shop(int closedMinutes, String item, Consumer<Invocation<String, RuntimeException>> scenario) {
    for (boolean asStep : List.of(true, false)) {
      Exploration.of(Stock.class, Purchase.class, PutBack.class).failures(0).explore(() -> {
        EFFECTS.clear();
        STOCK.start(Stock::run, closedMinutes);
        var run = PURCHASE.start(Purchase::run, new Wish(item, asStep));
        advance(ofMinutes(30));
        scenario.accept(run);
      });
    }
  }

  static List<String> canceled(Invocation<String, RuntimeException> run) {
    PURCHASE.cancelRun("enough");
    advance(ofDays(2));
    assertEquals("canceled", assertThrows(PawlError.class, run::result).code());
    return EFFECTS;
  }

  @Test
  void aRunGetsTheReplyOfAnotherRun() {
    shop(1, "lamp", run -> assertEquals("a lamp", run.result()));
  }

  @Test
  void aCancelWithdrawsTheRequest() {
    shop(1440, "lamp", run -> assertFalse(canceled(run).contains("reserve")));
  }

  @Test
  void theUndoFollowsAReceivedRequest() {
    shop(1, "lamp", run -> assertEquals(List.of("reserve", "put back"), canceled(run)));
  }

  @Test
  void aValidatorRejectsARequestAndARunRefusesAName() {
    Exploration.of(Show.class).failures(0).explore(() -> {
      var show = ref(Show.class, "a");
      show.start(Show::run);
      var rejection = assertThrows(PawlError.class, () -> show.request("book", new Seat(2), null, Integer.class, null));
      assertEquals("bad_payload", rejection.code());
      assertTrue(rejection.getMessage().contains("2 is even"), rejection.getMessage());
      assertEquals(3, show.request("book", new Seat(3), null, Integer.class, null));
      assertEquals("not_found", assertThrows(PawlError.class, () -> show.request("book", new Seat(5), null, Integer.class, null)).code());
      show.cancelRun("enough");
    });
  }
}
