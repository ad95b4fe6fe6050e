// Waits for two approvals and three payments: one comes early and twice, one later, one never.
import static pawl.Pawl.*;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import pawl.*;

public class Invoices {
  public static class Customer extends Actor {
    public int bill(String month) {
      return ref(this).onAnswer(ask("paid/" + month, Integer.class, null, Duration.ofSeconds(3)), Customer::paid);
    }

    public int paid(Answer<Integer> amount) { return amount.value(); }
  }

  public static class Run extends Actor {
    public List<String> begin() {
      var both = List.of(ask("finance", Boolean.class, null, null), ask("legal", Boolean.class, null, null));
      return ref(this).onAll(both, Run::approved);
    }

    public List<String> approved(List<Result<Boolean>> votes) {
      if (!votes.stream().allMatch(Result::value)) return List.of();
      var bills = Stream.of("ann", "bob", "eve").map(id -> ref(Customer.class, id).delegate(id, Customer::bill, "may")).toList();
      return ref(this).onAll(bills, Run::billed);
    }

    public List<String> billed(List<Result<Integer>> bills) {
      return bills.stream().map(b -> b.name() + (b.error() != null ? " has not paid" : " has paid " + b.value())).toList();
    }
  }

  public static void main(String[] args) {
    serve(Customer.class, Run.class);
    var run = ref(Run.class, "may");
    ref(Customer.class, "ann").offer("paid/may", 30, "evt_1");
    ref(Customer.class, "ann").offer("paid/may", 30, "evt_1");
    var invoices = run.target(Run::begin).start();
    run.offer("legal", true, null);
    run.offer("finance", true, null);
    ref(Customer.class, "bob").offer("paid/may", 20, "evt_2");
    invoices.result().forEach(System.out::println);
  }
}
