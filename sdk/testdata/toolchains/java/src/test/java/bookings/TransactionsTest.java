package bookings;

import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import pawl.*;

/** Which requests in Spring's transactions fail, and what a database other than PostgreSQL does. */
@OnH2
@Timeout(300)
@Import(TransactionsTest.Service.class)
class TransactionsTest {
  @TestComponent
  static class Service {
    @Transactional
    void joining(Runnable code) { code.run(); }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void separate(Runnable code) { code.run(); }

    @Transactional(readOnly = true)
    void reading(Runnable code) { code.run(); }
  }

  static class Counter extends Actor {
    int count;

    public void add() { count++; }

    @ReadOnly
    public int count() { return count; }
  }

  @MockitoBean Ledger ledger;
  @Autowired Service service;
  @Autowired Invoices invoices;
  @Autowired JdbcTemplate jdbc;
  @Autowired TransactionTemplate template;
  final Ref<Counter> counter = ref(Counter.class, "a");

  Invoice save() {
    var invoice = new Invoice();
    invoice.number = UUID.randomUUID().toString();
    return invoices.save(invoice);
  }

  static void assertRefused(Runnable request) {
    String refusal = assertThrows(PawlError.class, request::run).getMessage();
    assertTrue(refusal.matches(".* is inside a transaction.*after the commit.*Outbox.*"), refusal);
  }

  static void afterCommit(Runnable code) {
    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
      @Override
      public void afterCommit() { code.run(); }
    });
  }

  @Test
  void eachKindOfWorkFailsAfterAWrite() {
    var booking = ref(Booking.class, "a");
    service.joining(() -> {
      save();
      assertRefused(() -> booking.start(Booking::run, 0L));
      assertRefused(() -> booking.offer("note", true, "e1"));
      assertRefused(() -> booking.cancelRun("withdrawn"));
      assertRefused(() -> counter.call(Counter::add));
      assertRefused(() -> counter.target(Counter::add).schedule("yearly", When.cron("0 0 1 1 *")));
      assertRefused(() -> counter.pauseSchedule("yearly"));
      assertRefused(() -> new Topic<Integer>("news").publish(1));
      counter.schedules();
    });
    assertEquals(List.of(0, 0), List.of(counter.call(Counter::count), runs(Booking.class).list().size()));
  }

  @Test
  void eachKindOfWriteCounts() {
    var id = save().id;
    List<Runnable> writes = List.of(
        () -> invoices.findById(id).orElseThrow().number = "changed in memory",
        () -> invoices.deleteById(id),
        () -> jdbc.update("UPDATE invoice SET number = 'changed by JDBC' WHERE id = ?", id));
    for (Runnable write : writes) {
      template.executeWithoutResult(tx -> {
        write.run();
        assertRefused(() -> counter.call(Counter::add));
        assertEquals(0, counter.call(Counter::count));
        tx.setRollbackOnly();
      });
    }
  }

  @Test
  void aTransactionThatHasOnlyReadSends() {
    var id = save().id;
    service.joining(() -> {
      invoices.findById(id).orElseThrow();
      counter.call(Counter::add);
    });
    service.reading(() -> counter.call(Counter::add));
    assertEquals(2, counter.call(Counter::count));
  }

  @Test
  void afterTheCommitOnlyANewTransactionCounts() {
    service.joining(() -> {
      save();
      afterCommit(() -> {
        counter.call(Counter::add);
        service.joining(() -> counter.call(Counter::add));
        service.separate(this::writeAndFail);
      });
    });
    assertEquals(2, counter.call(Counter::count));
  }

  void writeAndFail() {
    save();
    assertRefused(() -> counter.call(Counter::add));
  }

  @Test
  @Transactional
  void theTransactionOfATestIsExempt() {
    save();
    counter.call(Counter::add);
    service.joining(() -> counter.call(Counter::add));
    service.separate(this::writeAndFail);
    template.executeWithoutResult(tx -> counter.call(Counter::add));
    assertEquals(3, counter.call(Counter::count));
  }

  @Test
  void aTransactionOnH2IsNotRetried() {
    var error = assertThrows(PawlError.class, () -> ref(Payment.class, "a").call(Payment::run, Payment.Bill.builder().number("1").build()));
    assertTrue(error.getMessage().matches("(?s).*cannot continue: .*needs PostgreSQL, and its DataSource is of H2.*"), error::getMessage);
  }
}
