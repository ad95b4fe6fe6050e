import static pawl.Pawl.*;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import pawl.*;

/** The player in Java. See ../doc.go. */
@DefaultPolicy(max = "2ms", timeout = "5s")
@SuppressWarnings("serial")
public class Player {
  static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public record Input(String place, boolean catches, int attempts, int first, boolean no_undo, int key_life, boolean at_most_once) {}

  public static class Declined extends Failure {
    Declined() {
      super("declined");
    }
  }

  @HoldsForKey
  public static class Stored extends Declined {}

  static class Selected extends RuntimeException {}

  /** The error of an HTTP client for the status 429. */
  public static class Busy extends RuntimeException {
    Busy(String seconds) {
      super(seconds);
    }

    public int statusCode() {
      return 429;
    }

    public Map<String, String> headers() {
      return Map.of("Retry-After", getMessage());
    }
  }

  static DataSource source(String variable) {
    var source = new PGSimpleDataSource();
    source.setUrl(System.getenv(variable).replaceAll("postgres://(.*)@(.*)", "jdbc:postgresql://$2?user=$1"));
    return source;
  }

  static String post(String verb, String order, String key) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("BANK") + "/" + verb + "?order=" + order + "&key=" + key));
    if (verb.equals("hang")) request.timeout(Duration.ofMillis(10));
    return HTTP.send(request.POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  @Name("release")
  public static class Release extends UndoFunction<String, Void> {
    public void run(String order, String key, Void result) throws Exception {
      post("release", order, actionKey());
    }
  }

  @Name("refund")
  public static class Refund extends UndoFunction<String, Void> {
    public void run(String order, String key, Void result) throws Exception {
      post("refund", order, actionKey());
    }
  }

  static void produce(String order, String key, Connection tx) throws Exception {
    String[] ending = post("charge", order, key).split(" ");
    switch (ending[0]) {
      case "declined" -> throw new Declined();
      case "stored" -> throw new Stored();
      case "bug" -> System.out.println(ending[1]);
      case "hang" -> Thread.sleep(Long.MAX_VALUE);
      case "network" -> post("drop", order, key);
      case "time-out" -> post("hang", order, key);
      case "wait" -> throw new Retry("busy", Duration.ofMillis(1));
      case "busy" -> throw new Busy(ending[1]);
      case "not-done" -> throw new NotDone(new Busy(ending.length > 1 ? ending[1] : ""));
      case "selected" -> throw new Selected();
      case "unknown" -> throw new IllegalStateException("the bank answers 503");
      case "misuse" -> act("inner", inner -> {});
      case "sql" -> tx.createStatement().execute("SELECT fail('" + ending[1] + "')");
      default -> {}
    }
  }

  static void charge(String order, String key) throws Exception {
    try (var connection = source("DATABASE").getConnection()) {
      produce(order, key, connection);
    }
  }

  public record Receipt(String id, int cents) {}

  static Receipt chargeForReceipt(String order, String key) throws Exception {
    charge(order, key);
    return new Receipt("paid", 99);
  }

  static void chargeIn(Connection tx, String order) throws Exception {
    var row = tx.createStatement().executeQuery("SELECT key FROM pawl_transactions WHERE result = 'open'");
    row.next();
    produce(order, row.getString(1), tx);
  }

  static CompletableFuture<String> chargeAsync(String order, String key) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        charge(order, key);
        return "paid";
      } catch (Exception e) {
        throw new CompletionException(e);
      }
    });
  }

  /** An interrupt that comes before the join counts as received, so the timeout leaves time to load classes on a busy machine. */
  static final Duration TIME_TO_REACH_JOIN = Duration.ofMillis(200);

  /** No interrupt ends a join. */
  static void chargeBlocking(String order, String key) throws Exception {
    try {
      chargeAsync(order, key).join();
    } catch (CompletionException e) {
      throw (Exception) e.getCause();
    }
  }

  @Name("order")
  public static class Order extends Workflow {
    public String run(Input in) throws Exception {
      actOn("reserve", (order, key) -> post("reserve", order, key), id(), undo(Release.class));
      try {
        pay(in);
        return "paid";
      } catch (Exception e) {
        if (!in.catches) throw e;
        return isRefusal(e) ? "refused" : outcomeUnknown(e) ? "in doubt" : "failed";
      }
    }

    private void pay(Input in) throws Exception {
      var policy = (in.attempts == 0 ? new Backoff() : new Backoff().attempts(in.attempts)).first(Duration.ofMillis(in.first)).on(Selected.class);
      if (in.key_life > 0) policy = policy.keyLife(Duration.ofMillis(in.key_life));
      if (in.place.equals("blocking")) policy = policy.timeout(TIME_TO_REACH_JOIN);
      var options = in.at_most_once ? new ActOption[] {policy, Declaration.AT_MOST_ONCE} : new ActOption[] {policy};
      var undo = in.no_undo ? null : undo(Refund.class);
      switch (in.place) {
        case "action" -> actOn("charge", Player::charge, id(), undo, options);
        case "keyless" -> actOn("charge", (order, key) -> charge(order, ""), id(), undo, options);
        case "receipt" -> actOn("charge", Receipt.class, Player::chargeForReceipt, id(), undo, options);
        case "blocking" -> actOn("charge", Player::chargeBlocking, id(), undo, options);
        case "future" -> actOn("charge", Player::chargeAsync, id(), undo, options);
        case "future of a lambda" -> actOn("charge", (order, key) -> chargeAsync(order, key), id(), undo, options);
        case "future as an object" -> actOn("charge", Object.class, Player::chargeAsync, id(), undo, options);
        default -> new Database(source(in.place.equals("transact") ? "DATABASE" : "LOCKED_OUT")).transactOn("charge", Player::chargeIn, id(), undo, options);
      }
    }
  }

  public static void main(String[] args) {
    serve(Order.class, Release.class, Refund.class);
    System.out.println("the player is ready");
    await();
  }
}
