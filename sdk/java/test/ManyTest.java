import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import pawl.*;

class ManyTest {
  static final Ref<Billing> RUN = ref(Billing.class, "may");
  static final Ref<Customer> ANN = ref(Customer.class, "ann");

  static class Customer extends Actor {
    public int bill() { return ref(this).onAnswer(ask("paid", Integer.class, null, Duration.ofHours(1)), Customer::paid); }
    public int paid(Answer<Integer> amount) { return amount.value(); }
    public void greet(String name) {}
  }

  static class Billing extends Actor {
    public String begin(List<String> ids) {
      return ref(this).onAll(ids.stream().map(id -> ref(Customer.class, id).delegate(id, Customer::bill)).toList(), Billing::billed);
    }

    public String billed(List<Result<Integer>> bills) {
      return String.join(" ", bills.stream().map(b -> b.name() + "=" + (b.error() == null ? b.value() : b.error().code())).toList());
    }

    public String race() {
      return ref(this).onAny(List.of(ANN.delegate("ann", Customer::bill), ask("waived", Integer.class, null, null)), Billing::won);
    }

    public String won(Result<Integer> first) { return first.name(); }
    public void greet() { ref(this).onAll(List.of(ANN.delegate("ann", Customer::greet, "Ann")), Billing::greeted); }
    public void greeted(List<Result<Void>> all) { all.forEach(Result::value); }
    public void forget() { ANN.delegate("ann", Customer::bill); }
  }

  static Exploration invoices(int failures) {
    return Exploration.of(Customer.class, Billing.class).failures(failures);
  }

  @Test
  void aWebhookThatComesEarlyTwiceOrNeverHasItsEffectOnce() {
    invoices(1).explore(() -> {
      ANN.offer("paid", 30, "evt");
      ANN.offer("paid", 30, "evt");
      assertEquals("ann=30 eve=expired", RUN.call(Billing::begin, List.of("ann", "eve")));
      assertEquals("ann=expired", RUN.call(Billing::begin, List.of("ann")));
    });
  }

  @Test
  void aRunHasProgressAndACancelKeepsItsResults() {
    invoices(0).explore(() -> {
      ANN.offer("paid", 30, null);
      var run = RUN.target(Billing::begin, List.of("ann", "eve")).start();
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals(new Invocation.Progress(1, 0, 2), run.status().progress());
      RUN.cancel(null);
      assertEquals("ann=30 eve=canceled", run.result());
    });
  }

  @Test
  void theFirstAnswerHasANameAndADelegateNeedsAWait() {
    invoices(0).explore(() -> {
      RUN.offer("waived", 0, null);
      assertEquals("waived", RUN.call(Billing::race));
      RUN.call(Billing::greet);
      assertEquals("tail_misuse", assertThrows(PawlError.class, () -> RUN.call(Billing::forget)).code());
    });
  }
}
