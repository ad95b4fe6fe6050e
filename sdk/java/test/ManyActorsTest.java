import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Limits, queries and the check before a deployment, on the real engine. */
class ManyActorsTest {
  enum Phase { OPEN, PAID }

  record Address(String city, String zip) {}
  record City(String city) {}

  static final AtomicInteger RUNNING = new AtomicInteger(), MOST = new AtomicInteger();

  @Indexed(fields = {"note"}, where = "phase=OPEN")
  static class Order extends Actor {
    static final Limit BANK = Limit.named("bank").atOnce(1);

    @Indexed Phase phase;
    Address to = new Address("Oslo", "0150");
    String note = "";

    @Limited("BANK")
    public void enter(Phase next) throws InterruptedException {
      MOST.accumulateAndGet(RUNNING.incrementAndGet(), Math::max);
      Thread.sleep(1);
      RUNNING.decrementAndGet();
      phase = next;
    }
  }

  @Name("Order")
  abstract static class NextOrder extends Actor {
    Phase phase;
    City to;

    public abstract void enter(Phase next);
  }

  @BeforeAll
  static void open(@TempDir Path data) throws InterruptedException {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Order.class);
    var calls = IntStream.range(0, 130).mapToObj(n -> ref(Order.class, "o" + n).target(Order::enter, n < 10 ? Phase.OPEN : Phase.PAID).go()).toList();
    for (var call : calls) call.result();
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aLimitHolds() {
    assertEquals(1, MOST.get());
  }

  @Test
  void actorsAreFoundAndCounted() {
    var phases = index(Order.class, "phase", Phase.class);
    assertEquals(Map.of(Phase.OPEN, 10L, Phase.PAID, 120L), phases.count());
    var paid = phases.find(Phase.PAID).toList();
    assertEquals(paid.subList(8, 120), phases.after(paid.get(7).cursor()).find(Phase.PAID).toList());
  }

  @Test
  void anIndexHasAConditionAndReturnsFields() {
    record Parcel(Address to, Phase phase) {}
    record Mistyped(String nose) {}
    var open = index(Order.class, "note", String.class).where("phase", Phase.OPEN);
    assertEquals(Map.of("", 10L), open.count());
    var rows = open.descending().rows(Parcel.class, "").toList();
    assertEquals(List.of("o9", "o0"), List.of(rows.getFirst().ref().id(), rows.getLast().ref().id()));
    assertEquals(new Parcel(new Address("Oslo", "0150"), Phase.OPEN), rows.getFirst().fields());
    assertEquals(rows.subList(0, 3).reversed(), open.after(rows.get(3).cursor()).rows(Parcel.class, null, null).toList());
    assertEquals("bad_payload", assertThrows(PawlError.class, () -> open.rows(Mistyped.class, "")).code());
    assertEquals("not_found", assertThrows(PawlError.class, () -> open.where("phase", Phase.PAID).count()).code());
  }

  @Test
  void aCheckFindsLostData() {
    assertEquals(List.of(), check(List.of(Order.class)));
    assertLinesMatch(List.of(".*Order.note is gone.*", "Order.to does not fit .*: to.zip would be lost"), check(List.of(NextOrder.class)));
    assertEquals(List.of(), check(List.of(NextOrder.class), "Order.note", "Order.to"));
  }
}
