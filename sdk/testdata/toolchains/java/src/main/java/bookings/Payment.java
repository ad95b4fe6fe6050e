package bookings;

import static pawl.Pawl.actOn;

import lombok.AllArgsConstructor;
import lombok.Builder;
import lombok.NoArgsConstructor;
import lombok.Value;
import pawl.Database;
import pawl.Name;
import pawl.Workflow;

/** Charges for the invoice whose id the run has. */
@Name("payment")
public class Payment extends Workflow {
  @Value
  @Builder
  @NoArgsConstructor(force = true)
  @AllArgsConstructor
  public static class Bill {
    String number;
  }

  private final Ledger ledger;
  private final Database db;
  private final Invoices invoices;

  Payment(Ledger ledger, Database db, Invoices invoices) {
    this.ledger = ledger;
    this.db = db;
    this.invoices = invoices;
  }

  public void run(Bill bill) {
    actOn("charge", ledger::post, "charges/" + bill.getNumber());
    db.transact("mark", tx -> invoices.findById(id()).ifPresent(invoice -> invoice.paid = true));
  }
}
