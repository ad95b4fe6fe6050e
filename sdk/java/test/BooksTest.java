import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import pawl.*;

/** The checks of explore that concern money: lost answers, and the losers of a race. */
class BooksTest {
  static final Ref<Order> ORDER = ref(Order.class, "1");
  static final Map<String, String> CHARGES = new ConcurrentHashMap<>();
  static final Set<String> REFUNDED = ConcurrentHashMap.newKeySet();
  int doubts;

  static String charge(String key, String card) {
    CHARGES.put(key, card);
    return card;
  }

  static class Order extends Actor {
    public String pay(String how) {
      var refund = ref(this).target(Order::refund);
      try {
        if (how.equals("hasty")) return act("first", String.class, key -> charge(key, "first"), refund, Declaration.KEEP_STEP);
        return act("first", String.class, key -> charge(how.equals("keyless") ? "" + CHARGES.size() : key, "first"), refund);
      } catch (RuntimeException e) {
        if (how.equals("careful") && outcomeUnknown(e)) throw e;
        return act("second", String.class, key -> charge(key, "second"), refund);
      }
    }

    public void refund() {
      String undone = undoneId();
      act("refund", key -> { REFUNDED.add(undone); });
    }

    public void impatient() {
      act("ping", key -> { throw new java.net.ConnectException(); }, null, new Backoff().attempts(2).first(Duration.ofHours(1)).max(Duration.ofMinutes(1)));
    }
  }

  static class Hotel extends Actor {
    int rooms;

    public int book(int more) { return rooms += more; }
  }

  static class Race extends Workflow {
    public String run(List<String> ids) {
      var bookings = ids.stream().map(id -> ref(Hotel.class, id).target(Hotel::book, 1).delegate(id, null, ref(Hotel.class, id).target(Hotel::book, -1)));
      return any(bookings.toList()).name();
    }
  }

  Exploration.Report paysOnce(String how, int failures, int lostAnswers) {
    return Exploration.of(Order.class).failures(failures).lostAnswers(lostAnswers).explore(() -> {
      CHARGES.clear();
      REFUNDED.clear();
      String paid = "";
      try {
        paid = ORDER.call(Order::pay, how);
      } catch (RuntimeException e) {
        assertTrue(outcomeUnknown(e));
        doubts++;
      }
      Exploration.advance(Duration.ofMinutes(1));
      String standing = CHARGES.keySet().stream().filter(key -> !REFUNDED.contains(key)).map(CHARGES::get).sorted().collect(joining(" "));
      assertEquals(paid, standing, standing + " stand");
    });
  }

  @Test
  void lostAnswersFindMistakes() {
    Map.of("keyless", "first first stand", "hasty", "first second stand").forEach((how, finding) -> {
      paysOnce(how, 0, 0);
      String report = assertThrows(AssertionError.class, () -> paysOnce(how, 0, 1)).getMessage();
      assertTrue(report.contains(finding) && report.contains("answer is lost"), report);
    });
  }

  @Test
  void lostAnswersPassTheRightProgram() {
    assertTrue(paysOnce("careful", 1, 1).complete());
    assertTrue(doubts > 0);
  }

  @Test
  void aMaximumBelowTheFirstWaitFails() {
    Exploration.of(Order.class).failures(0).explore(() -> {
      var error = assertThrows(PawlError.class, () -> ORDER.call(Order::impatient));
      assertTrue(error.getMessage().contains("maximum of 1m0s is below"), error.getMessage());
    });
  }

  @Test
  void theLosersOfARaceAreUndone() {
    Exploration.of(Hotel.class, Race.class).failures(0).explore(() -> {
      var ids = List.of("x", "y", "z");
      String winner = ref(Race.class, "trip").call(Race::run, ids);
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals(List.of(winner), ids.stream().filter(id -> ref(Hotel.class, id).call(Hotel::book, 0) != 0).toList());
    });
  }
}
