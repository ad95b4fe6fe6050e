import static pawl.Pawl.*;

import java.sql.Connection;
import java.sql.DriverManager;
import pawl.*;

/** Code that writes to the outbox, in the scope that the fixture opens around each test. */
public class Routes {
  public static class Checkout extends Workflow {
    public String run(String item) {
      return "shipped " + item;
    }
  }

  public static void main(String[] args) throws Exception {
    String url = System.getenv("DATABASE").replace("postgres://postgres@", "jdbc:postgresql://");
    try (var _ = TestScope.open(null); Connection tx = DriverManager.getConnection(url, "postgres", "")) {
      serve(Checkout.class);
      tx.setAutoCommit(false);
      Outbox.tell(tx, ref(Checkout.class, "1").target(Checkout::run, "a pen"));
      tx.rollback();
      Outbox.tell(tx, ref(Checkout.class, "2").target(Checkout::run, "a book"));
      tx.commit();
      var started = runs(Checkout.class).list().stream().map(run -> run.id()).toList();
      if (!started.equals(java.util.List.of("2"))) throw new AssertionError("the runs are " + started);
    }
  }
}
