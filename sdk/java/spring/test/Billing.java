package billing;

import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import pawl.Actor;
import pawl.Pawl;
import pawl.PawlError;
import pawl.Workflow;
import pawl.spring.PawlAutoConfiguration;

/** Starts twice on the same data, with a renewed key, and prints what an actor and a workflow without transient fields see. */
@EnableAutoConfiguration
public class Billing {
  public record Bank(String key) {}

  public static class Customer extends Actor {
    private Bank bank;
    private final List<Bank> banks;
    @Autowired Bank autowired;
    @Value("${key}") String key;
    @Value("${credit}") int credit;

    Customer(Bank bank, List<Bank> banks) {
      this.bank = bank;
      this.banks = banks;
    }

    public String charge() { return String.join(" ", bank.key, banks.get(0).key, autowired.key, key, "" + --credit); }
    public void replace() { bank = new Bank("other"); }
  }

  public static class Invoice extends Workflow {
    private final Bank bank;
    @Autowired Bank autowired;
    @Value("${credit}000") int cents;

    Invoice(Bank bank) {
      this.bank = bank;
    }

    public String run() {
      String first = Pawl.act("charge", String.class, key -> bank.key);
      return first + " " + receive("paid", Integer.class, Duration.ofDays(1)) + "/" + cents + " " + autowired.key;
    }
  }

  public static void main(String[] arguments) {
    for (String key : List.of("old", "new")) {
      var app = new SpringApplicationBuilder(Billing.class, PawlAutoConfiguration.class).properties("spring.main.web-application-type=none", "spring.main.banner-mode=off", "logging.level.root=off");
      try (var context = app.run("--key=" + key, "--credit=10", "--pawl.packages=billing")) {
        var ann = Pawl.ref(Customer.class, "ann");
        try {
          ann.call(Customer::replace);
        } catch (PawlError e) {
          System.out.println(e.code() + " " + ann.call(Customer::charge) + " " + Pawl.check(List.of(Customer.class, Invoice.class)));
        }
        var invoice = Pawl.ref(Invoice.class, "may");
        var run = invoice.start(Invoice::run);
        if (key.equals("old")) {
          while (!run.status().status().equals("waiting")) Thread.yield();
        } else {
          invoice.answer("paid", 5);
          System.out.println(run.result());
        }
      }
    }
  }

  @Bean
  Bank bank(@Value("${key}") String key) {
    return new Bank(key);
  }
}
