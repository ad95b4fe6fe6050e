package checkout;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import pawl.Pawl;
import pawl.Workflow;
import pawl.spring.PawlAutoConfiguration;

/** Leaves an open run of a workflow, whose step has its name from a bean. */
@EnableAutoConfiguration
public class Checkout {
  public record Bank(String step) {}

  public static class Order extends Workflow {
    private final Bank bank;

    Order(Bank bank) {
      this.bank = bank;
    }

    public void run() {
      Pawl.act(bank.step, String.class, key -> "paid");
      receive("packed", Boolean.class);
    }
  }

  public static void main(String[] arguments) {
    var context = new SpringApplicationBuilder(Checkout.class, PawlAutoConfiguration.class).run(arguments);
    System.out.println("the application serves");
    var run = Pawl.ref(Order.class, "1").start(Order::run);
    while (!run.status().status().equals("waiting")) Thread.yield();
    context.close();
  }

  @Bean
  Bank bank(@Value("${step:charge}") String step) {
    return new Bank(step);
  }
}
