import static pawl.Pawl.*;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.util.List;
import pawl.*;

/** Inserts an order exactly once, and deletes it if a later step fails. */
@DefaultPolicy(timeout = "10s")
public class Shop {
  // snippet: transact
  static final HikariDataSource POOL = new HikariDataSource();
  static final Database DB = new Database(POOL);

  static class Declined extends Failure {
    Declined(String message) {
      super(message);
    }
  }

  public static class Order extends Actor {
    public String place(String item) throws Declined {
      DB.transact("insert", tx -> {
        try (var insert = tx.prepareStatement("INSERT INTO orders (id, item) VALUES (?, ?)")) {
          insert.setString(1, id());
          insert.setString(2, item);
          insert.executeUpdate();
        }
      }, ref(this).target(Order::remove));
      if (item.equals("yacht")) throw new Declined("the card is declined"); // stands for a later step that fails
      return "placed";
    }

    public void remove() {
      DB.revert("delete", tx -> {
        try (var delete = tx.prepareStatement("DELETE FROM orders WHERE id = ?")) {
          delete.setString(1, id());
          delete.executeUpdate();
        }
      });
    }

    public int rows() throws SQLException {
      try (var connection = POOL.getConnection(); var count = connection.prepareStatement("SELECT count(*) FROM orders WHERE id = ?")) {
        count.setString(1, id());
        var result = count.executeQuery();
        result.next();
        return result.getInt(1);
      }
    }
  }

  // snippet: outbox
  static void submit(String id, String item) throws SQLException {
    try (var tx = POOL.getConnection(); var insert = tx.prepareStatement("INSERT INTO orders (id, item) VALUES (?, ?)")) {
      tx.setAutoCommit(false);
      insert.setString(1, id);
      insert.setString(2, item);
      insert.executeUpdate();
      Outbox.tell(tx, ref(Checkout.class, id).target(Checkout::run, item));
      tx.commit();
    }
  }
  // end of snippet

  /** A workflow of another process. */
  @Name("checkout")
  public abstract static class Checkout extends Workflow {
    public abstract void run(String item);
  }

  public static void main(String[] args) throws SQLException {
    POOL.setJdbcUrl(System.getenv("JDBC_URL"));
    serve(Order.class);
    int number = 0;
    for (String item : List.of("book", "yacht")) {
      var order = ref(Order.class, String.valueOf(++number));
      String outcome;
      try {
        outcome = order.call(Order::place, item);
      } catch (Declined e) {
        outcome = e.getMessage();
      }
      System.out.println(item + ": " + outcome + ", rows: " + order.call(Order::rows));
    }
    submit("3", "pen");
    close();
    POOL.close();
  }
}
