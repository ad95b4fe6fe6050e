import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import pawl.*;

class ExplorationTest {
  static final List<String> BANK = new CopyOnWriteArrayList<>();
  static final Ref<Order> ORDER = ref(Order.class, "o");
  static final Ref<Stock> STOCK = ref(Stock.class, "s");

  static class Stock extends Actor {
    int left = 3;

    public int take(int n) { return left -= n; }
  }

  static class Order extends Actor {
    public void takeOne() { STOCK.start(Stock::take, 1).result(); }
    public void charge() { act("charge", BANK::add); }
    public void refund() { BANK.removeIf(undoneId()::equals); }
    public void stuck() { ask("ok", Boolean.class, null, null).await(); }

    public boolean place() {
      var taking = STOCK.target(Stock::take, 1).go("take", STOCK.target(Stock::take, -1));
      act("charge", BANK::add, ref(this).target(Order::refund));
      taking.result();
      return ask("ok", Boolean.class, null, Duration.ofDays(30)).await();
    }
  }

  static Exploration shop() {
    return Exploration.of(Order.class, Stock.class);
  }

  static void fails(String pattern, Exploration exploration, Block<?> scenario) {
    String report = assertThrows(AssertionError.class, () -> exploration.explore(scenario)).getMessage();
    assertTrue(report.matches("(?s).*" + pattern + ".*"), report);
  }

  @Test
  void noRetryRepeatsAStart() {
    assertTrue(shop().explore(() -> {
      ORDER.call(Order::takeOne);
      assertEquals(2, STOCK.call(Stock::take, 0));
    }).complete());
  }

  @Test
  void aMistakeThatNeedsTwoDeaths() {
    Block<?> scenario = () -> {
      BANK.clear();
      ORDER.call(Order::charge);
      assertTrue(BANK.size() < 3);
    };
    assertTrue(shop().failures(1).explore(scenario).complete());
    fails("with 2 deaths", shop(), scenario);
  }

  @Test
  void aSagaIsTakenBackAfterAMonth() {
    var report = shop().failures(1).explore(() -> {
      BANK.clear();
      Instant began = now();
      assertEquals("expired", assertThrows(Expired.class, () -> ORDER.call(Order::place)).code());
      Exploration.advance(Duration.ZERO);
      assertEquals(List.of(30L, List.of(), 3), List.of(Duration.between(began, now()).toDays(), BANK, STOCK.call(Stock::take, 0)));
    });
    assertTrue(report.runs() > 10, report::toString);
  }

  @Test
  void aScenarioThatIsStuck() {
    fails("does not end", shop(), () -> ORDER.call(Order::stuck));
  }
}
