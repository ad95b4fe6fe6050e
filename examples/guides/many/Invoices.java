// Waits for two approvals and three payments: one comes early and twice, one later, one never.
import static pawl.Pawl.*;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import pawl.*;

public class Invoices {
  public static class Bill extends Workflow {
    public int run() { return receive("paid", Integer.class, Duration.ofSeconds(3)); }
  }

  public static class Month extends Workflow {
    public List<String> run(String month) {
      var votes = all(ask("finance", Boolean.class, null, null), ask("legal", Boolean.class, null, null));
      if (!votes.stream().allMatch(Result::value)) return List.of();
      var bills = all(Stream.of("ann", "bob", "eve").map(id -> ref(Bill.class, month + "-" + id).delegate(id, Bill::run)).toList());
      return bills.stream().map(b -> b.name() + (b.error() != null ? " has not paid" : " has paid " + b.value())).toList();
    }
  }

  public static void main(String[] args) {
    serve(Bill.class, Month.class);
    var may = ref(Month.class, "may");
    ref(Bill.class, "may-ann").offer("paid", 30, "evt_1");
    ref(Bill.class, "may-ann").offer("paid", 30, "evt_1");
    var run = may.start(Month::run, "may");
    may.offer("legal", true, null);
    may.offer("finance", true, null);
    ref(Bill.class, "may-bob").offer("paid", 20, "evt_2");
    run.result().forEach(System.out::println);
  }
}
