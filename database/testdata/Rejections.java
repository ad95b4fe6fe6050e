import static pawl.Pawl.*;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.postgresql.ds.PGSimpleDataSource;
import pawl.*;

/** The error of a constraint is no answer: code may catch it, and one that escapes parks its invocation. */
public class Rejections {
  static final PGSimpleDataSource SOURCE = new PGSimpleDataSource();
  static final Database DB = new Database(SOURCE);
  static final AtomicInteger REFUNDS = new AtomicInteger();

  static class Refund extends UndoFunction<Void, Void> {
    public void run(Void input, String key, Void result) {
      REFUNDS.incrementAndGet();
    }
  }

  static class Order extends Workflow {
    public String run(Boolean catches) {
      return place(catches);
    }
  }

  static class Till extends Actor {
    public String sell(Boolean catches) {
      return place(catches);
    }
  }

  static String place(boolean catches) {
    act("charge", key -> {}, undo(Refund.class));
    try {
      DB.transact("insert", tx -> tx.createStatement().execute("INSERT INTO entries (name) VALUES ('new')"));
      return "placed";
    } catch (CompletionException e) {
      if (catches && !outcomeUnknown(e) && e.getCause() instanceof SQLException sql) return sql.getSQLState();
      throw e;
    }
  }

  static void alter(String change) throws SQLException {
    try (var connection = SOURCE.getConnection()) {
      connection.createStatement().execute("ALTER TABLE entries " + change);
    }
  }

  static void expect(String want, Invocation<String, RuntimeException> invocation) {
    String got;
    try {
      got = invocation.result();
    } catch (PawlError e) {
      got = e.code();
    }
    if (!got.equals(want) || REFUNDS.get() > 0) throw new AssertionError(invocation.status() + " has " + got + " and " + REFUNDS + " refunds, want " + want);
  }

  static List<Invocation<String, RuntimeException>> start(String id, boolean catches) {
    return List.of(ref(Order.class, id).target(Order::run, catches).start(), ref(Till.class, id).target(Till::sell, catches).start());
  }

  public static void main(String[] args) throws Exception {
    SOURCE.setUrl(System.getenv("DATABASE").replace("postgres://postgres@", "jdbc:postgresql://"));
    SOURCE.setUser("postgres");
    alter("ADD CONSTRAINT known CHECK (name <> 'new')");
    serve(Order.class, Till.class, Refund.class);
    for (var careful : start("careful", true)) expect("23514", careful);
    var paid = start("paid", false);
    for (var invocation : paid) expect("parked", invocation);
    alter("DROP CONSTRAINT known");
    for (var invocation : paid) {
      new ProcessBuilder(System.getenv("PAWL_BIN"), "invocations", "resume", invocation.id()).inheritIO().start().waitFor();
      expect("placed", invocation);
    }
  }
}
