import static org.junit.jupiter.api.Assertions.*;
import static pawl.Declaration.AT_MOST_ONCE;
import static pawl.Pawl.*;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;
import javax.sql.DataSource;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** How the tries of actions end, against a slow partner without keys. */
@Timeout(300)
class TriesTest {
  static final Backoff QUICK = EffectsTest.QUICK;
  static final Backoff TIMED = QUICK.timeout(Duration.ofHours(1));
  static final Backoff SHORT = QUICK.timeout(Partner.LATENCY.dividedBy(2)).attempts(2);
  static final BlockingQueue<String> REFUNDS = new LinkedBlockingQueue<>();
  static volatile Partner partner;
  static volatile Callable<String> body;
  @TempDir Path data;

  static class Order extends Workflow {
    public String run() {
      try {
        return body.call();
      } catch (Exception e) {
        throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
      }
    }
  }

  static class Refund extends UndoFunction<Void, String> {
    public void run(Void input, String key, String receipt) {
      REFUNDS.add(partner.landed + " " + receipt);
    }
  }

  static class Repay extends UndoFunction<Payout, Void> {
    public void run(Payout payout, String key, Void result) throws Exception {
      REFUNDS.add(pay(payout.cents));
    }
  }

  @SuppressWarnings("serial")
  static class TokenExpired extends Failure {
    TokenExpired() {
      super("the token has expired");
    }
  }

  static class Payout {
    int[] cents = {1000};
    transient List<String> client = new ArrayList<>();
  }

  static class Transfer {
    public int[] cents = {1000};
    @JsonIgnore public List<String> client = new ArrayList<>();
  }

  record Payroll(Map<String, List<Payout>> payouts) {}

  /** Has a transaction open on one thread. The SDK parks a run for a step on that thread. */
  record OpenTransaction(Thread thread) implements Database.Framework {
    public <T> T inNewTransaction(DataSource source, Database.Statements<T> code) {
      throw new UnsupportedOperationException();
    }

    public Optional<Connection> connection(DataSource source) {
      return Optional.empty();
    }

    public Object current() {
      return thread == Thread.currentThread() ? this : null;
    }
  }

  @BeforeEach
  void begin() throws IOException {
    close(Duration.ofMillis(1));
    REFUNDS.clear();
    partner = new Partner();
    connect(new Options().engine("local:" + data + "?durability=process"));
  }

  @AfterEach
  void end() {
    partner.close();
    close(Duration.ofMillis(1));
  }

  static Invocation<String, RuntimeException> start(Callable<String> code, Integer... statuses) {
    serve(Refund.class, Repay.class);
    return start(Order.class, code, statuses);
  }

  static <W extends Order> Invocation<String, RuntimeException> start(Class<W> type, Callable<String> code, Integer... statuses) {
    body = code;
    partner.statuses.addAll(List.of(statuses));
    serve(type);
    return ref(type, UUID.randomUUID().toString()).target(Order::run).start();
  }

  static String post(String key) throws Exception {
    try {
      return partner.send("post");
    } catch (Partner.Status e) {
      if (e.status() == 401 || e.status() == 429) throw new NotDone(e);
      throw e.status() == 400 ? new TokenExpired() : e;
    }
  }

  static String pay(int[] cents) throws Exception {
    return partner.send(String.valueOf(cents[0] -= 30));
  }

  static Callable<String> handling(Action<String> code, ActOption option, ActOption... more) {
    return () -> {
      try {
        return act("post", String.class, code, null, option, more);
      } catch (TokenExpired e) {
        return "handled";
      } catch (RuntimeException e) {
        if (!outcomeUnknown(e)) throw e;
        return "unknown";
      }
    };
  }

  @Test
  void aCancelWaitsForTheCharge() throws Exception {
    partner.open = new CompletableFuture<>();
    var run = start(() -> act("charge", String.class, key -> {
      String receipt = partner.send("charge");
      saveProgress(1);
      return cancelled() ? "stopped" : receipt;
    }, undo(Refund.class), QUICK.timeout(Duration.ofHours(1))));
    partner.awaitRequest();
    run.cancel("the customer has left");
    partner.open.complete(null);
    assertEquals("[charge] receipt", REFUNDS.take());
    assertEquals("canceled", assertThrows(PawlError.class, run::result).code());
  }

  static void parkDuringRequest() {
    act("watch", String.class, key -> {
      partner.awaitRequest();
      return "arrived";
    });
    Database.use(new OpenTransaction(Thread.currentThread()));
    try {
      act("book", String.class, key -> "booked");
    } finally {
      Database.use(null);
      partner.open.complete(null);
    }
  }

  /** Returns the step of a post during which the SDK has parked the run. */
  static Runs.Step postBesideParking(Action<String> code, int status) {
    partner.open = new CompletableFuture<>();
    var run = start(() -> {
      Workflow.parallel(() -> act("post", String.class, code, null, AT_MOST_ONCE, TIMED), TriesTest::parkDuringRequest);
      return "done";
    }, status);
    String why = assertThrows(PawlError.class, run::result).getMessage();
    assertTrue(why.contains("inside a transaction"), why);
    Runs orders = runs(Order.class);
    return orders.steps(orders.list().get(0).id()).get(0);
  }

  @Test
  void aRunThatIsParkedMeanwhileRecordsTheValue() {
    assertEquals("receipt", postBesideParking(key -> {
      String receipt = post(key);
      saveProgress(1);
      return cancelled() ? "stopped" : receipt;
    }, 200).value());
  }

  @Test
  void aRunThatIsParkedMeanwhileRecordsTheRefusal() {
    Runs.Step post = postBesideParking(TriesTest::post, 400);
    assertTrue(String.valueOf(post.error()).contains("the token has expired"), post.toString());
  }

  @Test
  void aBlockingLibrarySendsOnce() {
    assertEquals("receipt", start(handling(key -> partner.sendBlocking("mail"), SHORT)).result());
    assertEquals(List.of("mail"), partner.arrived);
  }

  @Test
  void aLateRefusalReachesItsHandler() {
    assertEquals("handled", start(handling(key -> {
      partner.sendBlocking("mail");
      throw new TokenExpired();
    }, SHORT)).result());
  }

  @Test
  void codeThatHasLearntOfItsTimeOutMayHaveHalfAValue() {
    Map<String, Block<Exception>> exports = Map.of(
        "asks Pawl", () -> { while (!cancelled()) Thread.yield(); },
        "asks its thread", () -> { while (!Thread.currentThread().isInterrupted()) Thread.yield(); },
        "takes the interrupt", () -> { while (!Thread.interrupted()) Thread.yield(); },
        "sets it again", () -> {
          assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
          Thread.currentThread().interrupt();
        },
        "loses a channel", () -> assertThrows(ClosedByInterruptException.class, () -> Pipe.open().source().read(ByteBuffer.allocate(1))));
    exports.forEach((how, export) -> assertEquals("unknown", start(handling(key -> {
      export.run();
      return "half";
    }, SHORT.attempts(1))).result(), how));
  }

  static String payroll() throws Exception {
    var payout = new Payout();
    actOn("pay", String.class, (given, key) -> {
      Payout own = given.payouts.get("ann").get(0);
      own.client.add(key);
      return pay(own.cents);
    }, new Payroll(Map.of("ann", List.of(payout))), null, QUICK);
    return payout.cents[0] + " " + payout.client.size();
  }

  @Test
  void eachTryGetsItsOwnInputAndTheSameClient() {
    assertEquals("1000 3", start(TriesTest::payroll, 503, 503).result());
    assertEquals(List.of("970", "970", "970"), partner.arrived);
  }

  @Test
  void aClassOfJacksonIsCopiedToo() {
    var transfer = new Transfer();
    assertEquals("receipt true", start(() -> actOn("pay", String.class, (own, key) -> pay(own.cents) + " " + (own.client == transfer.client), transfer), 503).result());
    assertEquals(List.of("970"), partner.landed);
  }

  @Test
  void soIsTheInputOfAnUndoFunction() throws Exception {
    start(() -> {
      actOn("hold", (payout, key) -> {}, new Payout(), undo(Repay.class));
      throw new TokenExpired();
    }, 503);
    REFUNDS.take();
    assertEquals(List.of("970"), partner.landed);
  }

  @Test
  void noCrashPostsTwice() {
    body = handling(TriesTest::post, AT_MOST_ONCE, TIMED);
    var outcomes = new HashSet<String>();
    Exploration.of(Order.class).lostAnswers(1).explore(() -> {
      partner.arrived.clear();
      outcomes.add(ref(Order.class, "1").call(Order::run));
      assertTrue(partner.arrived.size() <= 1);
    });
    assertEquals(Set.of("receipt", "unknown"), outcomes);
  }

  static String mail(long cents, String key) throws Exception {
    return partner.send("mail").substring(1000);
  }

  @Test
  void aBugInAnActionThatIgnoresItsKeyParksItsRun() {
    List<Callable<String>> orders = List.of(() -> actOn("mail", String.class, TriesTest::mail, 5L), () -> {
      act("mail", key -> mail(5, ""));
      return "sent";
    });
    for (var order : orders) assertTrue(assertThrows(PawlError.class, start(order)::result).getMessage().contains("did not use its idempotency key"));
    assertEquals(2, partner.arrived.size());
  }

  @Test
  void aBugInAnActionThatHasUsedItsKeyIsRetried() {
    var keys = new ArrayList<String>();
    Action<String> charge = key -> keys.add(key) && keys.size() % 2 == 0 ? "paid" : key.substring(1000);
    assertEquals("paidpaid", start(() -> act("takes", String.class, charge) + act("asks", String.class, key -> charge.run(actionKey()))).result());
  }

  @Test
  void anUnconfirmedPostThatEscapesParksItsRun() {
    var run = start(() -> act("post", String.class, TriesTest::post, null, AT_MOST_ONCE, TIMED), 401, 503);
    assertEquals("parked", assertThrows(PawlError.class, run::result).code());
    assertEquals(2, partner.arrived.size());
  }

  @Test
  void onlyAnActionIsAtMostOnce() {
    var run = start(() -> {
      ref(Order.class, "2").target(Order::run).declared(AT_MOST_ONCE).tell();
      return "told";
    });
    assertTrue(assertThrows(PawlError.class, run::result).getMessage().contains("only an action"));
  }

  @Test
  void aRefusalAfterNotDoneReachesItsHandler() {
    assertEquals("handled", start(handling(TriesTest::post, QUICK), 429, 400).result());
    assertEquals("unknown", start(handling(TriesTest::post, QUICK), 503, 401, 400).result());
  }

  /** Returns the virtual time of a post that first gets a status eight times. */
  static Duration duration(Action<String> code, Duration wait, int status) {
    body = handling(code, new Backoff().first(wait).max(wait));
    var times = new ArrayList<Duration>();
    Exploration.of(Order.class).failures(0).explore(() -> {
      partner.statuses.addAll(Collections.nCopies(8, status));
      Instant began = now();
      assertEquals("receipt", ref(Order.class, "1").call(Order::run));
      times.add(Duration.between(began, now()));
    });
    return times.get(0);
  }

  @Test
  void aWeekendOf401DoesNotAgeTheKey() {
    assertTrue(duration(TriesTest::post, Duration.ofHours(12), 401).toDays() >= 2);
  }

  @Test
  void aServerOnlyLengthensTheBackoff() {
    assertTrue(duration(TriesTest::post, Duration.ofMillis(1), 429).toSeconds() >= 8);
    assertTrue(duration(TriesTest::post, Duration.ofHours(1), 429).toHours() >= 4);
    assertTrue(duration(key -> partner.send("mail"), Duration.ofHours(1), 429).toHours() >= 4);
  }

  static class Approval extends Workflow {
    public boolean run() {
      return receive("approval", Boolean.class, Duration.ofMillis(1));
    }
  }

  @Test
  void anUnansweredApprovalFailsARunWithoutAnUndo() {
    serve(Approval.class);
    var run = ref(Approval.class, "1").target(Approval::run).start();
    assertThrows(Expired.class, run::result);
    assertEquals("failed", run.status().status());
  }
}
