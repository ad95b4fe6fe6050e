package pawl;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The errors of a database by the prefixes of their SQLSTATE, as in the table of docs/reference/database.md. The first match counts. */
enum SqlState {
  FINAL(SqlState.PROTOCOL_VIOLATION, "40002"),
  CONFLICT("40001", "40P01"),
  OUTAGE("08", "40003", "53300", "57P"),
  OVERLOAD("40", "53", "57", "58", "25006", "25P03", "25P04", "55P03");

  static final String UNDEFINED_TABLE = "42P01";
  static final String PROTOCOL_VIOLATION = "08P01"; // such as a missing parameter

  private final List<String> prefixes;

  SqlState(String... prefixes) {
    this.prefixes = List.of(prefixes);
  }

  static SqlState classOf(Throwable e) {
    String state = of(e);
    return Stream.of(values()).filter(row -> row.prefixes.stream().anyMatch(state::startsWith)).findFirst().orElse(FINAL);
  }

  /** Returns the SQLSTATE of an error or of one of its causes, or "". Libraries wrap an SQLException in their own classes. */
  static String of(Throwable e) {
    return Stream.iterate(e, cause -> cause != null && !(cause instanceof PawlException || cause instanceof Retry), Throwable::getCause).limit(8)
        .map(SqlState::ownState).filter(Objects::nonNull).findFirst().orElse("");
  }

  private static String ownState(Throwable e) {
    String state = Thrown.HAS_SQL && e instanceof SQLException sql ? sql.getSQLState() : null;
    // PgBouncer reports each lost connection as a fatal protocol violation.
    return PROTOCOL_VIOLATION.equals(state) && String.valueOf(e.getMessage()).startsWith("FATAL") ? "08006" : state;
  }
}
