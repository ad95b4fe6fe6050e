package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** Tells the engine of a test about each row of the outbox, so that it sends the row after the commit. */
final class OutboxRows {
  static final String RETURNING_RECEIPT = """
       RETURNING concat_ws(' ', key, pg_current_xact_id(), tableoid, (SELECT oid FROM pg_database WHERE datname = current_database()),
      extract(epoch FROM pg_postmaster_start_time()))""";

  private OutboxRows() {}

  static boolean isInTest() {
    return App.exploring != null || TestScope.isUsed();
  }

  static void announce(Connection tx, String receipt) throws SQLException {
    var about = tx.getMetaData();
    String url = about.getURL() + (about.getURL().contains("?") ? "&" : "?") + "user=" + encoded(about.getUserName());
    var urls = new ArrayList<>(List.of(url));
    for (DataSource source : Databases.all()) passwordOf(source).ifPresent(password -> urls.add(url + "&password=" + encoded(password)));
    urls.add(App.configuredOutbox());
    new Context(null, null, null).within(() -> App.link().request(Message.of("outbox_row").with("text", receipt).with("urls", urls), null));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** A connection does not show its password, but the data sources of HikariCP, Spring and the driver do. */
  private static Optional<String> passwordOf(DataSource source) {
    try {
      return Optional.ofNullable((String) source.getClass().getMethod("getPassword").invoke(source));
    } catch (ReflectiveOperationException | ClassCastException another) {
      return Optional.empty();
    }
  }
}
