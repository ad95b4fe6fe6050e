import static java.time.Duration.ofDays;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import org.junit.jupiter.api.Test;
import pawl.*;

/** A wait for the result of a start gets the result of no other run. */
class StartResultTest {
  static class Child extends Workflow {
    public int run(int n) {
      return n;
    }
  }

  static class Parent extends Workflow {
    public int run(int position) {
      var first = ref(Child.class, "c").start(Child::run, 0);
      sleep("until the id is free", ofDays(8));
      var second = ref(Child.class, "c").start(Child::run, 1);
      return (position == 0 ? first : second).result();
    }
  }

  static void waitFor(int position) {
    Exploration.of(Parent.class, Child.class).failures(1).explore(() -> {
      var run = ref(Parent.class, "a").start(Parent::run, position);
      Exploration.advance(ofDays(9));
      assertEquals(position, run.result());
    });
  }

  @Test
  void theStartOfThePresentRunHasItsResult() {
    waitFor(1);
  }

  @Test
  void theStartOfAReplacedRunParksTheWaitingRun() {
    String message = assertThrows(AssertionError.class, () -> waitFor(0)).getMessage();
    assertTrue(message.contains("a later run has its id"), message);
  }
}
