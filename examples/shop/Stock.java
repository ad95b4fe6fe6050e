import static pawl.Pawl.*;

import pawl.*;

/** The stock: an actor for each city. If this process is killed, its methods run again. */
@DefaultPolicy(timeout = "10s")
public class Stock extends Actor {
  record Sale(String order, String customer, int amount) {}
  record Charge(String order, int amount) {}

  /** Python raises it. */
  static class Declined extends Exception {
    int limit;
  }

  /** The front catches it by its class, after it has passed through Go. */
  static class Unpaid extends Exception {
    final int missing;

    Unpaid(int missing) {
      super("the payment was declined");
      this.missing = missing;
    }
  }

  /** Python hosts it. */
  abstract static class Payment extends Actor {
    public abstract int charge(Charge charge) throws Declined;
  }

  int sold; // the worth of the goods that have left

  /** Hands out goods against payment, and returns the amount paid. */
  public int sell(Sale sale) throws Unpaid {
    sold += sale.amount;
    try {
      return ref(Payment.class, sale.customer).once("charge", Payment::charge, new Charge(sale.order, sale.amount));
    } catch (Declined e) {
      throw new Unpaid(sale.amount - e.limit); // this undoes the change of sold
    }
  }

  @ReadOnly
  public int sold() {
    return sold;
  }

  public static void main(String[] arguments) {
    serve(Stock.class);
    System.out.println("ready {\"pid\":" + ProcessHandle.current().pid() + "}");
    await();
  }
}
