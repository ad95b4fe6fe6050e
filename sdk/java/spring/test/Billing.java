package billing;

import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import pawl.Actor;
import pawl.Pawl;
import pawl.PawlError;
import pawl.spring.PawlAutoConfiguration;

/** Starts twice on the same data, with a renewed key, and prints what an actor without transient fields sees. */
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

  public static void main(String[] arguments) {
    for (String key : List.of("old", "new")) {
      var app = new SpringApplicationBuilder(Billing.class, PawlAutoConfiguration.class).properties("spring.main.web-application-type=none", "spring.main.banner-mode=off", "logging.level.root=off");
      try (var context = app.run("--key=" + key, "--credit=10", "--pawl.packages=billing")) {
        var ann = Pawl.ref(Customer.class, "ann");
        try {
          ann.call(Customer::replace);
        } catch (PawlError e) {
          System.out.println(e.code() + " " + ann.call(Customer::charge) + " " + Pawl.check(List.of(Customer.class)));
        }
      }
    }
  }

  @Bean
  Bank bank(@Value("${key}") String key) {
    return new Bank(key);
  }
}
