package messages;

import static messages.JavaMessages.logged;
import static messages.JavaMessages.thrown;
import static pawl.Pawl.*;

import java.time.Duration;
import pawl.*;

/** Runs that Pawl parks, with the errors that their clients get. */
final class JavaRuns {
  /** A change of this name plays a release that renames the step. */
  private static volatile String chargeStep = "charge";

  static class Refund extends UndoFunction<Integer, Void> {
    @Override
    public void run(Integer cents, String key, Void result) {}
  }

  static class Order extends Workflow {
    public void run() {
      actOn(chargeStep, (cents, key) -> {}, 900, undo(Refund.class));
      receive("packed", Boolean.class);
    }
  }

  static class Booking extends Workflow {
    public void run() {
      actOn("charge", (cents, key) -> {}, 900, undo(Refund.class));
      throw new IllegalStateException("sold out");
    }
  }

  static class Shipment extends Workflow {
    public void run() {
      act("ship", key -> {
        throw new IllegalStateException("503");
      }, null, new Backoff().attempts(2).first(Duration.ofMillis(1)));
    }
  }

  static class Delivery extends Workflow {
    public void run() {
      act("ship", key -> act("label", inner -> {}));
    }
  }

  static class Approval extends Workflow {
    public void run() {
      receive("approved", Boolean.class, Duration.ofMillis(1));
    }
  }

  private JavaRuns() {}

  static void parked() throws InterruptedException {
    serve(Order.class, Booking.class, Shipment.class, Delivery.class, Approval.class, Refund.class);
    thrown("A workflow throws an undeclared exception", () -> ref(Booking.class, "1").call(Booking::run));
    logged("A workflow throws an undeclared exception: the log line with its stack trace", "Booking has thrown");
    thrown("An action uses up its attempts", () -> ref(Shipment.class, "1").call(Shipment::run));
    thrown("An action starts another action", () -> ref(Delivery.class, "1").call(Delivery::run));
    thrown("No event arrives within the time limit of receive", () -> ref(Approval.class, "1").call(Approval::run));
    renameStep();
  }

  private static void renameStep() throws InterruptedException {
    ref(Order.class, "1").start(Order::run);
    while (runs(Order.class).at("packed").list().isEmpty()) Thread.sleep(10);
    close();
    chargeStep = "collect";
    serve(Order.class, Refund.class);
    ref(Order.class, "1").offer("packed", true, null);
    thrown("A release renames a step of an open run", () -> ref(Order.class, "1").attach(Order::run).result());
  }
}
