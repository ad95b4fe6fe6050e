import static pawl.Pawl.*;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.concurrent.Flow;
import pawl.*;

/** The actor Writer, as writer_test.go describes it. */
public class Writer extends Actor {
  record Job(String sql, String ending, int attempts, double timeout, boolean strict, String unheeded, String late) {}

  record Stamp(ZonedDateTime at, String text) {}

  record Written(int n, Stamp stamp) {}

  static class Refused extends Failure {
    Refused(String message) {
      super(message);
    }
  }

  static final Stamp STAMP = new Stamp(ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Berlin]"), "ü\0'");
  static final HikariDataSource POOL = new HikariDataSource();
  static final Database DB = new Database(POOL);

  public int write(Job job) throws Refused {
    var kept = new Connection[1];
    try {
      return transact(job, kept);
    } finally {
      unheeded(kept[0], job.late);
    }
  }

  private int transact(Job job, Connection[] kept) throws Refused {
    var policy = new Backoff().first(Duration.ofMillis(10));
    if (job.attempts > 0) policy = policy.attempts(job.attempts);
    if (job.timeout > 0) policy = policy.timeout(Duration.ofMillis((long) (job.timeout * 1000)));
    var written = (job.strict ? DB.isolation(Connection.TRANSACTION_SERIALIZABLE) : DB).transact("write", Written.class, tx -> {
      int n = query(tx, job.sql);
      unheeded(kept[0] = tx, job.unheeded);
      if (job.ending.contains("tell")) withLabel("tenant", "a", () -> Outbox.tell(tx, ref(this).target(Writer::note, STAMP)));
      if (job.ending.contains("tell")) Outbox.offer(tx, ref(this), "stamp", STAMP, null);
      if (job.ending.contains("commit")) tx.commit();
      if (job.ending.contains("refuse")) throw new Refused("refused");
      return new Written(n, STAMP);
    }, ref(this).target(Writer::takeBack), policy);
    if (!written.stamp.equals(STAMP)) throw new IllegalStateException("the result is " + written);
    if (job.ending.equals("fail")) throw new Refused("failed");
    return written.n;
  }

  public void takeBack() {
    Database.Reversal<Written> code = (tx, written) -> {
      query(tx, "SELECT take_back(" + written.n + ")");
      if (id().equals("commits")) tx.commit();
    };
    Database.Reversal<Written> lazy = (tx, written) -> whenSubscribed(() -> code.run(tx, written));
    DB.revert("take back", Written.class, id().equals("lazy") ? lazy : code);
    if (id().equals("twice")) DB.revert("again", Written.class, code);
  }

  private static Flow.Publisher<Void> whenSubscribed(Block<Exception> work) {
    return subscriber -> {
      try {
        work.run();
        subscriber.onComplete();
      } catch (Exception e) {
        subscriber.onError(e);
      }
    };
  }

  public int plain(Job job) {
    return act("plain", Integer.class, key -> {
      try (var connection = POOL.getConnection()) {
        return query(connection, job.sql);
      }
    }, null, new Backoff().attempts(job.attempts));
  }

  public int forward(Job job) throws Refused {
    return ref(Writer.class, "callee").once("write", Writer::write, job);
  }

  public void note(Stamp told) {
    if (!ask("stamp", Stamp.class, null, null).await().equals(STAMP)) throw new IllegalStateException("the offer has changed");
    if (!told.equals(STAMP) || !label("tenant").orElse("").equals("a")) throw new IllegalStateException("the input is " + told);
    DB.transact("note", tx -> query(tx, "INSERT INTO entries (name) VALUES ('noted') RETURNING n"));
  }

  @Name("statuses")
  public static class Statuses extends Workflow {
    public boolean run() {
      for (String status : System.getenv("STATUSES").split(" ")) {
        DB.transactOn("status", (tx, name) -> query(tx, "INSERT INTO entries (name) VALUES ('" + name + "') RETURNING n"), status);
      }
      return receive("go", Boolean.class);
    }
  }

  static void unheeded(Connection tx, String sql) {
    try {
      if (sql != null) query(tx, sql);
    } catch (SQLException | PawlError ignored) {
      // The test looks at the tables.
    }
  }

  static int query(Connection tx, String sql) throws SQLException {
    try (var statement = tx.createStatement(); var rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getInt(1);
    }
  }

  public static void main(String[] args) {
    POOL.setJdbcUrl(System.getenv("DATABASE").replace("postgres://postgres@", "jdbc:postgresql://"));
    POOL.setUsername("postgres");
    POOL.setMaximumPoolSize(8);
    var options = new Options().engine(System.getenv("ENGINE"));
    connect(System.getenv("OUTBOX") == null ? options : options.outbox(System.getenv("OUTBOX")));
    serve(Writer.class, Statuses.class);
    System.out.println("ready");
    await();
  }
}
