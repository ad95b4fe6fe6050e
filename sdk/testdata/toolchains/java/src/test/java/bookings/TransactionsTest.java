package bookings;

import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import pawl.*;

/** Which requests in Spring's transactions get a warning, and what a database other than PostgreSQL does. */
@OnH2
@Timeout(300)
@Import(TransactionsTest.Service.class)
@ExtendWith(OutputCaptureExtension.class)
class TransactionsTest {
  static final Pattern WARNING = Pattern.compile("(?<=TransactionsTest.java:\\d{1,3}: the )\\w+(?= is sent inside a transaction)");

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
  @Autowired TransactionTemplate template;
  final Ref<Counter> counter = ref(Counter.class, "a");

  static List<String> warnings(CapturedOutput log) {
    return WARNING.matcher(log.getOut()).results().map(MatchResult::group).toList();
  }

  static void afterCommit(Runnable code) {
    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
      @Override
      public void afterCommit() { code.run(); }
    });
  }

  @Test
  void eachLineIsSentAndWarnsOnce(CapturedOutput log) {
    var booking = ref(Booking.class, "a");
    for (int i = 0; i < 2; i++) {
      template.executeWithoutResult(tx -> {
        booking.start(Booking::run, 0L);
        booking.offer("note", true, "e1");
        booking.cancelRun("withdrawn");
        counter.call(Counter::add);
        counter.target(Counter::add).schedule("yearly", When.cron("0 0 1 1 *"));
        counter.pauseSchedule("yearly");
        new Topic<Integer>("news").publish(1);
        tx.setRollbackOnly();
      });
    }
    assertEquals(List.of("start", "offer", "cancel", "call", "schedule", "pause", "publication"), warnings(log));
    assertEquals(2, counter.call(Counter::count));
  }

  @Test
  void readsDoNotWarn(CapturedOutput log) {
    var started = counter.start(Counter::add);
    service.joining(() -> {
      started.result();
      counter.call(Counter::count);
      counter.schedules();
      runs(Booking.class).list();
    });
    service.reading(() -> counter.call(Counter::add));
    assertEquals(List.of(), warnings(log));
  }

  @Test
  void afterTheCommitOnlyANewTransactionWarns(CapturedOutput log) {
    service.joining(() -> afterCommit(() -> {
      counter.call(Counter::add);
      service.joining(() -> counter.call(Counter::add));
      service.separate(() -> counter.start(Counter::add).result());
    }));
    assertEquals(List.of("start"), warnings(log));
    assertEquals(3, counter.call(Counter::count));
  }

  @Test
  @Transactional
  void inTheTransactionOfATestOnlyTheApplicationsOwnWarns(CapturedOutput log) {
    counter.call(Counter::add);
    service.reading(() -> counter.call(Counter::add));
    service.joining(() -> counter.start(Counter::add));
    template.executeWithoutResult(tx -> ref(Booking.class, "a").offer("note", true, "e1"));
    assertEquals(List.of("start", "offer"), warnings(log));
  }

  @Test
  void aTransactionOnH2IsNotRetried() {
    var error = assertThrows(PawlError.class, () -> ref(Payment.class, "a").call(Payment::run, Payment.Bill.builder().number("1").build()));
    assertTrue(error.getMessage().matches("(?s).*cannot continue: .*needs PostgreSQL, and its DataSource is of H2.*"), error::getMessage);
  }
}
