package bookings;

import static pawl.Pawl.ref;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.*;
import pawl.Database;
import pawl.Outbox;
import pawl.Target;

/** Saves an invoice and starts its payment, in three ways. The commit rejects a number that is taken. */
@RestController
@RequestMapping("/invoices/{number}")
class Billing {
  record Issued(Target<?, ?> payment) {}

  private final Invoices invoices;
  private final ApplicationEventPublisher events;
  private final Database db;

  Billing(Invoices invoices, ApplicationEventPublisher events, Database db) {
    this.invoices = invoices;
    this.events = events;
    this.db = db;
  }

  @PostMapping("/inside")
  @Transactional
  void startInside(@PathVariable String number) {
    save(number).start(); // the mistake
  }

  @PostMapping("/listener")
  @Transactional
  void startFromListener(@PathVariable String number) {
    events.publishEvent(new Issued(save(number)));
  }

  @TransactionalEventListener
  void issued(Issued event) {
    event.payment().start();
  }

  @PostMapping("/outbox")
  @Transactional
  void startFromOutbox(@PathVariable String number) {
    Outbox.tell(db, save(number));
  }

  private Target<?, ?> save(String number) {
    var invoice = new Invoice();
    invoice.number = number;
    return ref(Payment.class, invoices.save(invoice).id).target(Payment::run, Payment.Bill.builder().number(number).build());
  }

  @ExceptionHandler(DataIntegrityViolationException.class)
  @ResponseStatus(HttpStatus.CONFLICT)
  void taken() {}
}
