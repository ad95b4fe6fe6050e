import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** A run stops and continues with its parked callee. */
@DefaultPolicy(attempts = 1)
class ParkedCalleeTest {
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();
  static volatile boolean isUp;

  static class Warehouse extends Actor {
    public boolean ship() {
      act("postage", Boolean.class, key -> EFFECTS.add("postage"));
      return act("ship", Boolean.class, key -> {
        if (!isUp) throw new IllegalStateException("503");
        return EFFECTS.add("ship");
      });
    }
  }

  static class Desk extends Actor {
    public boolean send() {
      return ref(Warehouse.class, "w").once("ship", Warehouse::ship);
    }

    public void refund() {
      EFFECTS.add("refund");
    }
  }

  static class Order extends Workflow {
    public boolean run() {
      act("charge", Boolean.class, key -> EFFECTS.add("charge"), ref(Desk.class, "d").target(Desk::refund));
      return ref(Desk.class, "d").call(Desk::send);
    }
  }

  @Test
  void throughAMethod(@TempDir Path dir) {
    connect(new Options().engine("local:" + dir));
    try {
      serve(Order.class, Desk.class, Warehouse.class);
      var order = ref(Order.class, "a");
      assertThrows(PawlError.class, () -> order.start(Order::run).result());
      isUp = true;
      runs(Order.class).redo("a", "", null);
      assertTrue(order.start(Order::run).result());
      assertEquals(List.of("charge", "postage", "ship"), EFFECTS);
    } finally {
      close();
    }
  }
}
