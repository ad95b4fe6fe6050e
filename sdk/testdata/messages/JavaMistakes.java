package messages;

import static messages.JavaMessages.thrown;
import static pawl.Pawl.*;

import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import pawl.*;

/** Mistakes with the API, which Pawl rejects with an exception. */
final class JavaMistakes {
  static class Transfer extends Actor {
    public void send(String to, int cents) {}
  }

  static class Stock extends Actor {
    public void take(int count) {}

    public void take(String sku) {}
  }

  static class Mailer extends Actor {
    Socket server;
  }

  static class Billing extends Actor {
    Billing(String bank) {}
  }

  static class Pricing extends Actor {
    public CompletableFuture<Integer> quote() {
      return CompletableFuture.completedFuture(900);
    }
  }

  static class Printer extends Actor {
    @Limited("PAPER")
    public void print() {}
  }

  static class Trial extends Workflow {
    int reminders;

    public void run() {}
  }

  static class Signup extends Workflow {
    public void run() {}

    public void welcome() {}
  }

  @DefaultPolicy(timeout = "10 sek")
  static class Export extends Workflow {
    public void run() {}
  }

  static class Invoice extends Workflow {
    public String run() {
      return Instant.now().toString();
    }
  }

  record Price(int cents) {
    Price {
      cents += cents / 5;
    }
  }

  static class Cart extends Actor {
    int total;
    PawlMap<String, List<String>> lists;

    public int total() {
      return total;
    }

    public void price(Price price) {}

    public void nap() {
      Workflow.sleep("nap", Duration.ofDays(1));
    }

    @ReadOnly
    public int peek() {
      return ++total;
    }

    public void chargeInAction() {
      act("charge", key -> total = 900);
    }

    public void changeCopy() {
      lists.put("gifts", new ArrayList<>());
      lists.get("gifts").add("cup");
    }

    public int afterTail() {
      ref(this).tail(Cart::total);
      return 1;
    }

    public void approve() {
      ref(Invoice.class, "1").answer("approved", true);
    }

    public void twoPolicies() {
      act("charge", key -> {}, null, new Backoff().attempts(3), new Backoff().max(Duration.ofMinutes(1)));
    }

    public void label() {
      setLabel("customer", "ann");
    }
  }

  private JavaMistakes() {}

  static void beforeServing() {
    thrown("await is called before serve", Pawl::await);
    thrown("A public method of an actor has two parameters", () -> serve(Transfer.class));
    thrown("A public method of an actor is overloaded", () -> serve(Stock.class));
    thrown("A field of an actor holds a socket", () -> serve(Mailer.class));
    thrown("The constructor of an actor takes a service, and serve gets no factory", () -> serve(Billing.class));
    thrown("A method returns a future", () -> serve(Pricing.class));
    thrown("@Limited names a field that does not exist", () -> serve(Printer.class));
    thrown("A workflow has a field", () -> serve(Trial.class));
    thrown("A workflow has two public methods", () -> serve(Signup.class));
    thrown("The timeout of @DefaultPolicy is malformed", () -> serve(Export.class));
    thrown("An exploration finds a workflow that reads the clock", () -> Exploration.of(Invoice.class).explore(() -> {}));
    thrown("A test calls advance without an exploration and without pawl-test", () -> Exploration.advance(Duration.ofDays(1)));
  }

  static void inClients() {
    serve(Cart.class);
    var cart = ref(Cart.class, "ann");
    thrown("connect is called after serve", () -> connect(new Options()));
    thrown("A call gets a lambda instead of a method reference", () -> cart.call((Cart c) -> c.total() + 1));
    thrown("A client sends a tell", () -> cart.tell(Cart::nap));
    thrown("A client calls act", () -> act("charge", key -> {}));
    thrown("A client calls sleep", () -> Workflow.sleep("nap", Duration.ofDays(1)));
    thrown("saveProgress is called outside of an action", () -> saveProgress(1));
    thrown("A client attaches to an actor as if it were a workflow", () -> cart.attach(Cart::total));
    thrown("The constructor of an input's record adds a tax", () -> cart.call(Cart::price, new Price(1000)));
  }

  static void inMethods() {
    thrown("A method of an actor calls sleep", () -> ref(Cart.class, "1").call(Cart::nap));
    thrown("A read-only method changes a field", () -> ref(Cart.class, "2").call(Cart::peek));
    thrown("An action changes a field of its actor", () -> ref(Cart.class, "3").call(Cart::chargeInAction));
    thrown("A method changes a value of a PawlMap without put", () -> ref(Cart.class, "4").call(Cart::changeCopy));
    thrown("A method does not return its tail call", () -> ref(Cart.class, "5").call(Cart::afterTail));
    thrown("A method calls answer outside of an action", () -> ref(Cart.class, "6").call(Cart::approve));
    thrown("An action gets two Backoff options", () -> ref(Cart.class, "7").call(Cart::twoPolicies));
    thrown("A method of an actor calls setLabel", () -> ref(Cart.class, "8").call(Cart::label));
  }
}
