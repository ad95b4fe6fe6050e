package bookings;

import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import pawl.Name;
import pawl.Workflow;

@Name("booking")
public class Booking extends Workflow {
  private final Ledger ledger;

  Booking(Ledger ledger) {
    this.ledger = ledger;
  }

  public void run(long freeMillis) {
    Instant deadline = now().plusMillis(freeMillis);
    actOn("charge", ledger::post, "charges/" + id());
    receive("withdrawal", Boolean.class, Duration.ofDays(30));
    actOn("settle", ledger::post, (now().isBefore(deadline) ? "refunds/" : "fees/") + id());
  }
}
