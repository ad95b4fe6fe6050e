import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Labels, lists of runs and steps on the real engine, which PAWL_BIN names. */
class RunsTest {
  static class Order extends Workflow {
    public String run(String customer) {
      setLabel("customer", customer);
      actOn("charge", String.class, (card, key) -> "paid by " + card, "visa");
      receive("packed", String.class);
      return act("ship", String.class, key -> "parcel");
    }
  }

  static class Audit extends Workflow {
    public String run(String id) {
      Runs orders = runs(Order.class);
      return act("look", String.class, key -> orders.id(id).list().get(0).labels() + " " + orders.steps(id).get(0).name());
    }
  }

  @Test
  void aProgressPage(@TempDir Path dir) throws InterruptedException {
    connect(new Options().engine("local:" + dir));
    try {
      serve(Order.class, Audit.class);
      Runs orders = runs(Order.class);
      var first = ref(Order.class, "1").start(Order::run, "ann");
      var second = ref(Order.class, "2").start(Order::run, "bo");
      while (orders.at("packed").limit(5).list().size() < 2) Thread.sleep(10);
      var found = orders.label("customer", "ann").list().stream().map(r -> List.of(r.id(), r.labels(), r.at()));
      assertEquals(List.of(List.of("1", Map.of("customer", "ann"), List.of("packed"))), found.toList());
      assertEquals(List.of(Map.of("customer", "bo")), orders.id("2").list().stream().map(Runs.Info::labels).toList());
      assertEquals(List.of(), orders.id("never").list());
      assertThrows(PawlError.class, () -> orders.id("").list());
      assertEquals("{customer=ann} charge", ref(Audit.class, "a").start(Audit::run, "1").result());
      Runs.Step charge = orders.steps("1").get(0), packed = orders.steps("1").get(1);
      assertEquals(List.of("charge", "visa", 1), List.of(charge.name(), charge.input(), charge.tries()));
      assertEquals(List.of("question", "waiting", charge.ended()), List.of(packed.kind(), packed.status(), packed.began()));

      ref(Order.class, "1").offer("packed", "box", "event-1");
      first.result();
      assertEquals(List.of("paid by visa", "box", "parcel"), orders.steps("1").stream().map(Runs.Step::value).toList());

      while (orders.status("waiting").list().isEmpty()) Thread.sleep(10);
      Runs.RedoPlan plan = orders.planRedo("2", "charge");
      assertEquals(new Runs.RedoStep("charge", "action", "asks"), plan.steps().get(0));
      Runs chosen = orders.repeating("charge");
      assertEquals("repeat", chosen.redo("2", "charge", chosen.planRedo("2", "charge")).steps().get(0).fate());
      ref(Order.class, "2").offer("packed", "box", "event-2");
      second.result();
      assertEquals("charge#2", orders.steps("2").get(0).name());

      assertTrue(assertThrows(PawlError.class, () -> orders.steps("never")).getMessage().contains("no run Order/never"));
      assertThrows(PawlError.class, () -> setLabel("a", "b"));
    } finally {
      close();
    }
  }
}
