package orders;

import java.time.Duration;
import orders.bank.Accounts;
import pawl.Database;
import pawl.Workflow;

/** Reserves a product, and charges for it or puts it back. The id of a run is that of its purchase. */
public class Checkout extends Workflow {
  public record Wish(String customer, String product) {}

  private final Database db;
  private final Purchases purchases;
  private final Products products;
  private final Accounts accounts;

  Checkout(Database db, Purchases purchases, Products products, Accounts accounts) {
    this.db = db;
    this.purchases = purchases;
    this.products = products;
    this.accounts = accounts;
  }

  // snippet: orm-checkout
  // In a Workflow, with the bean Database and the repositories injected:
  public void run(Wish wish) {
    int cents = db.transact("reserve", Integer.class, tx -> {
      Product product = products.findLockedByName(wish.product());
      product.stock--;
      return product.cents;
    });
    sleep("packing", Duration.ofSeconds(1));
    // Return "declined" as a result, which is committed. An exception would be in doubt after a crash.
    boolean paid = db.transact("charge", Boolean.class, tx -> {
      if (accounts.lockedBalance(wish.customer()) < cents) return false;
      setStatus("paid");
      accounts.charge(wish.customer(), id(), cents);
      return true;
    });
    if (!paid) {
      db.transact("put back", tx -> {
        products.findLockedByName(wish.product()).stock++;
        setStatus("declined");
      });
    }
  }
  // end of snippet

  private void setStatus(String status) {
    purchases.findById(id()).orElseThrow().status = status;
  }
}
