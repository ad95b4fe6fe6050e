import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import pawl.*;

class ManyTest {
  static final Ref<Customer> ANN = ref(Customer.class, "ann");

  static class Customer extends Actor {
    public int bill() { return ask("paid", Integer.class, null, Duration.ofHours(1)).await(); }
    public void greet(String name) {}
    public void spread() { ANN.delegate("ann", Customer::bill); }
  }

  static class Billing extends Workflow {
    public String run(List<String> ids) {
      var bills = all(ids.stream().map(id -> ref(Customer.class, id).delegate(id, Customer::bill)).toList());
      return String.join(" ", bills.stream().map(b -> b.name() + "=" + (b.error() == null ? b.value() : b.error().code())).toList());
    }
  }

  static class Race extends Workflow {
    public String run() {
      ANN.delegate("greet", Customer::greet, "Ann").await();
      return any(ANN.delegate("ann", Customer::bill), ask("waived", Integer.class, null, null)).name();
    }
  }

  static Exploration invoices(int failures) {
    return Exploration.of(Customer.class, Billing.class, Race.class).failures(failures);
  }

  @Test
  void aWebhookThatComesEarlyTwiceOrNeverHasItsEffectOnce() {
    invoices(1).explore(() -> {
      ANN.offer("paid", 30, "evt");
      ANN.offer("paid", 30, "evt");
      assertEquals("ann=30 eve=expired", ref(Billing.class, "may").call(Billing::run, List.of("ann", "eve")));
      assertEquals("ann=expired", ref(Billing.class, "june").call(Billing::run, List.of("ann")));
    });
  }

  @Test
  void aRunHasProgressAndACancelEndsItsWait() {
    invoices(0).explore(() -> {
      ANN.offer("paid", 30, null);
      var run = ref(Billing.class, "may").target(Billing::run, List.of("ann", "eve")).start();
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals(new Invocation.Progress(1, 0, 2), run.status().progress());
      run.cancel("enough");
      assertEquals("canceled", assertThrows(PawlError.class, run::result).code());
    });
  }

  @Test
  void theFirstAnswerHasANameAndOnlyAWorkflowHasChildren() {
    invoices(0).explore(() -> {
      ref(Race.class, "1").offer("waived", 0, null);
      assertEquals("waived", ref(Race.class, "1").call(Race::run));
      assertTrue(assertThrows(PawlError.class, () -> ANN.call(Customer::spread)).getMessage().contains("replace the child with a call"));
    });
  }
}
