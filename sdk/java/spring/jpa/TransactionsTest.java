package orders;

import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Table;
import jakarta.validation.constraints.Size;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import orders.bank.Accounts;
import orders.bank.Declined;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.stereotype.Service;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import pawl.*;

/** Tests the starter with Hibernate and PostgreSQL. TestPackages copies this file into examples/spring-data, and sets PAWL_SUSPEND_AFTER=0. */
@Timeout(300)
class TransactionsTest {
  static ConfigurableApplicationContext context;
  static Database db;
  static JdbcTemplate jdbc;
  static volatile Block<?> code;
  @TempDir static Path data;

  final String id = UUID.randomUUID().toString();

  static class Flow extends Workflow {
    public void run() throws Exception { code.run(); }
  }

  static class Clerk extends Actor {
    @PersistenceContext EntityManager entities;
    final Purchases purchases;
    final ApplicationEventPublisher events;
    final ObjectProvider<Accounts> accounts;

    Clerk(Purchases purchases, ApplicationEventPublisher events, ObjectProvider<Accounts> accounts) {
      this.purchases = purchases;
      this.events = events;
      this.accounts = accounts;
    }

    public void place() {
      db.transact("insert", tx -> entities.persist(new Purchase(id(), "ann", "book")), ref(this).target(Clerk::withdraw));
      throw new Declined("ann");
    }

    public void withdraw() { db.revert("withdraw", tx -> purchases.findById(id()).orElseThrow().status = "withdrawn"); }
    public String status() { return purchases.findById(id()).orElseThrow().status; }
  }

  @Entity(name = "Label")
  @Table(name = "purchase")
  static class Label {
    @Id String id;
    @Size(max = 8) String product;
  }

  @Service
  static class Wrapper {
    @Transactional
    public void run(Runnable code) { code.run(); }
  }

  @BeforeAll
  static void start() {
    context = SpringApplication.run(Orders.class, "--spring.main.web-application-type=none", "--pawl.engine=" + data);
    db = context.getBean(Database.class);
    jdbc = context.getBean(JdbcTemplate.class);
  }

  @AfterAll
  static void stop() {
    jdbc.execute("TRUNCATE purchase, payment, pawl_outbox");
    context.close();
  }

  static void transactional(Runnable code) {
    context.getBean(Wrapper.class).run(code);
  }

  void run(Block<?> function) throws Exception {
    code = function;
    ref(Flow.class, id).start(Flow::run).result();
  }

  /** Inserts a row with a repository, and a row with JdbcTemplate. */
  void insert() {
    context.getBean(Purchases.class).saveAndFlush(new Purchase(id, "ann", "book"));
    jdbc.update("INSERT INTO payment VALUES (?, 1)", id);
  }

  int rows() {
    return jdbc.queryForObject("SELECT count(*) FROM (SELECT id FROM purchase UNION ALL SELECT purchase FROM payment) AS r WHERE id = ?", Integer.class, id);
  }

  @Test
  void aRefusalRollsBackJpaAndJdbcTemplate() throws Exception {
    run(() -> {
      assertThrows(Declined.class, () -> new Database(jdbc.getDataSource()).transact("insert", tx -> {
        insert();
        throw new Declined("ann");
      }));
      Workflow.sleep("nap", Duration.ofMillis(200));
    });
    assertEquals(0, rows());
  }

  @Test
  void jdbcTemplateJoinsOnASourceWithoutAManager() throws Exception {
    DataSource other = new DelegatingDataSource(jdbc.getDataSource());
    run(() -> assertThrows(Declined.class, () -> new Database(other).transact("insert", tx -> {
      new JdbcTemplate(other).update("INSERT INTO payment VALUES (?, 1)", id);
      throw new Declined("ann");
    })));
    assertEquals(0, rows());
  }

  @Test
  void aCommitThatDoesNotHappenIsAnError() throws Exception {
    run(() -> {
      assertThrows(UnexpectedRollbackException.class, () -> db.transact("swallow", tx -> {
        insert();
        assertThrows(Declined.class, () -> context.getBean(Accounts.class).charge("bob", id, 1));
      }));
      assertThrows(DataIntegrityViolationException.class, () -> db.transact("flush", tx -> context.getBean(Purchases.class).save(new Purchase(id, "nobody", "book"))));
    });
    assertEquals(0, rows());
  }

  @Test
  void anErrorBeforeTheCommitIsSentIsARefusal() throws Exception {
    List<Runnable> mistakes = List.of(
        () -> context.getBean(EntityManager.class).find(Label.class, id).product = "more than eight letters",
        () -> context.getBean(Purchases.class).findById(id).orElseThrow().id = "another",
        () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) { throw new IllegalStateException("a listener objects"); }
        }));
    var runs = new AtomicInteger();
    run(() -> {
      for (int i = 0; i < mistakes.size(); i++) {
        Runnable mistake = mistakes.get(i);
        var refusal = assertThrows(RuntimeException.class, () -> db.transact("spoil", tx -> {
          if (runs.incrementAndGet() > mistakes.size()) throw new Declined("a transaction is tried again");
          insert();
          mistake.run();
        }));
        assertFalse(refusal instanceof Declined || outcomeUnknown(refusal), refusal::toString);
      }
    });
    assertEquals(0, rows());
  }

  @Test
  void anExplorationCommitsInEachRunAndRelaysTheOutbox() {
    code = () -> db.transact("insert", tx -> insert());
    var report = Exploration.of(Flow.class).failures(1).outbox(System.getenv("SPRING_DATASOURCE_URL")).explore(() -> {
      jdbc.update("DELETE FROM payment WHERE purchase = ?", id);
      jdbc.update("DELETE FROM purchase WHERE id = ?", id);
      transactional(() -> Outbox.tell(db, ref(Flow.class, id).target(Flow::run)));
      Exploration.advance(Duration.ZERO);
      assertEquals(2, rows());
    });
    assertTrue(report.runs() > 2);
  }

  @Test
  void aConflictLostConnectionsAndAFailedCallbackCommitOnce() throws Exception {
    var runs = new AtomicInteger();
    run(() -> db.isolation(Connection.TRANSACTION_SERIALIZABLE).transact("insert", tx -> {
      int run = runs.incrementAndGet();
      assertEquals("serializable", jdbc.queryForObject("SHOW transaction_isolation", String.class));
      insert();
      if (run == 1) jdbc.execute("DO $$ BEGIN RAISE serialization_failure; END $$");
      if (run == 2) cutConnection();
      TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
        @Override public void beforeCommit(boolean readOnly) { if (run == 3) assertThrows(RuntimeException.class, TransactionsTest::cutConnection); }
        @Override public void afterCommit() { throw new Declined("ann"); }
      });
    }));
    assertEquals(List.of(4, 2), List.of(runs.get(), rows()));
  }

  static void cutConnection() {
    jdbc.execute("SELECT pg_terminate_backend(pg_backend_pid())");
  }

  @Test
  void anActorGetsProxiesAndRevertsWithThem() {
    assertThrows(Declined.class, () -> ref(Clerk.class, id).call(Clerk::place));
    assertEquals("withdrawn", ref(Clerk.class, id).call(Clerk::status));
  }

  static void assertSays(String part, Throwable e) {
    assertTrue(e.getMessage().contains(part), e::getMessage);
  }

  @Test
  void aRunParksBeforeAnActionInATransaction() {
    assertSays("remove @Transactional", assertThrows(PawlError.class, () -> run(() -> transactional(() -> act("insert", key -> fail())))));
    assertEquals("parked", ref(Flow.class, id).attach(Flow::run).status().status());
  }

  /** Starts a run whose second step is inside a transaction, and lets it continue as an operator would. */
  Invocation<Void, Exception> startAndAccept(Block<?> function) throws Exception {
    code = () -> {
      act("begin", key -> {});
      function.run();
    };
    var run = ref(Flow.class, id).start(Flow::run);
    assertSays("remove @Transactional", assertThrows(PawlError.class, run::result));
    var resume = new ProcessBuilder("java", "-cp", System.getProperty("java.class.path"), "pawl.Main",
        "invocations", "resume", run.id(), "--accept", "recorded", "--engine", data.toString()).redirectErrorStream(true).start();
    String output = new String(resume.getInputStream().readAllBytes());
    assertEquals(0, resume.waitFor(), output);
    return run;
  }

  @Test
  void anAcceptedRunParksWhenAWaitHasRolledItsActionBack() throws Exception {
    var rolledBack = new CountDownLatch(2); // the first attempt ends as it is parked
    var run = startAndAccept(() -> {
      try {
        transactional(() -> {
          act("insert", key -> insert());
          Workflow.receive("go", Boolean.class, Duration.ofDays(1));
        });
      } finally {
        rolledBack.countDown();
      }
    });
    rolledBack.await();
    ref(Flow.class, id).offer("go", true, id);
    assertSays("a wait has rolled back", assertThrows(PawlError.class, run::result));
  }

  @Test
  void anAcceptedRunThatLosesNothingEnds() throws Exception {
    startAndAccept(() -> {
      transactional(() -> act("insert", key -> insert()));
      transactional(() -> Workflow.sleep("nap", Duration.ofMillis(200)));
    }).result();
    assertEquals(2, rows());
  }

  @Test
  void aWaitInATransactionFailsAnExploration() {
    assertSays("the wait for \"nap\" is inside a transaction", assertThrows(AssertionError.class,
        () -> Exploration.of(Flow.class).explore(() -> run(() -> transactional(() -> Workflow.sleep("nap", Duration.ofDays(1)))))));
  }

  @Test
  void theOutboxWantsATransaction() throws Exception {
    var target = ref(Clerk.class, id).target(Clerk::status);
    assertSays("@Transactional", assertThrows(PawlError.class, () -> Outbox.tell(db, target)));
    assertThrows(Declined.class, () -> transactional(() -> {
      Outbox.tell(db, target);
      throw new Declined("ann");
    }));
    transactional(() -> Outbox.tell(db, target));
    try (Connection autoCommit = jdbc.getDataSource().getConnection()) {
      assertSays("auto-commit", assertThrows(PawlError.class, () -> Outbox.tell(autoCommit, target)));
    }
    assertEquals(1, jdbc.queryForObject("SELECT count(*) FROM pawl_outbox", Integer.class));
  }
}
