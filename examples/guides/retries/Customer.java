// Bills three missed months under a retry policy and two limits. The bank is down for February.
import static pawl.Pawl.*;
import java.time.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import pawl.*;

public class Customer extends Actor {
  static class Busy extends Failure {
    Busy() { super("the bank is busy"); }
  }

  static final Backoff BOUNDED = new Backoff().attempts(3).first(Duration.ofMillis(10)).timeout(Duration.ofSeconds(1)).on(Busy.class);
  static final Limit BANK = Limit.named("bank").atOnce(10);
  static final Limit VOLUME = Limit.named("volume").share("tenant").rateEach(1000, Duration.ofSeconds(1));
  static final BlockingQueue<String> BILLED = new LinkedBlockingQueue<>();

  @Retried("BOUNDED")
  public void bill(int amount) {
    if (current().orElseThrow().attempt() == 1) throw new Busy(); // the method's policy retries
    var day = LocalDate.ofInstant(due().orElseThrow(), ZoneOffset.UTC);
    var requests = new AtomicInteger();
    try {
      act("charge", key -> {
        if (requests.incrementAndGet() == 1 || day.getMonth() == Month.FEBRUARY) throw new Busy();
      }, null, BOUNDED, BANK, VOLUME.cost(amount));
      BILLED.add(day + ": paid at request " + requests);
    } catch (RuntimeException e) {
      if (outcomeUnknown(e)) BILLED.add(day + ": given up after " + requests + " requests");
      throw e;
    }
  }

  public static void main(String[] args) throws InterruptedException {
    serve(Customer.class);
    var monthly = When.months(1, "UTC").from(Instant.parse("2026-01-31T09:00:00Z")).misfire(When.Misfire.ALL);
    ref(Customer.class, "ann").target(Customer::bill, 20).schedule("bill", monthly);
    for (int i = 0; i < 3; i++) System.out.println(BILLED.take());
  }
}
