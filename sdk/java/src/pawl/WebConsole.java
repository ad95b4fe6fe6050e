package pawl;

import java.util.Locale;
import java.util.Map;

/**
 * Serves Pawl's web console from your own web server, behind your own login. Pass each HTTP request to {@link #answer}. With Spring or another
 * servlet container, use {@code pawl.spring.ConsoleServlet} instead.
 */
public final class WebConsole {
  /** The largest request body, in bytes. {@link #answer} responds to a larger one with status 413. */
  public static final int BODY_LIMIT = 8 << 20;

  /**
   * What a user may do. An {@code OPERATOR} may do everything, and a {@code VIEWER} may only read. A {@code MONITOR} may read everything
   * except inputs, results and state.
   */
  public enum Role {
    OPERATOR,
    VIEWER,
    MONITOR
  }

  /** A user whom your application has logged in. Pawl records the name with each command that the user gives. */
  public record User(String name, Role role) {}

  /**
   * An HTTP request for the console.
   *
   * @param url the path and the query, exactly as the browser sent them
   * @param prefix the path at which you mounted the console, such as {@code /pawl}
   */
  public record Request(String method, String url, String prefix, Map<String, String> headers, byte[] body) {}

  /** The HTTP response that your server should send to the browser. */
  public record Response(int status, Map<String, String> headers, byte[] body) {}

  private record Relayed(String name, String role, String method, String url, String prefix, Map<String, String> headers, byte[] body) {}

  private WebConsole() {}

  /**
   * Handles one HTTP request for the console, and returns the response to send. Pass the user whom your application has logged in, or null for
   * status 403.
   */
  public static Response answer(Request r, User user) {
    if (r.body.length > BODY_LIMIT) return new Response(413, Map.of(), new byte[0]);
    String name = user == null ? "" : user.name, role = user == null ? "" : user.role.name().toLowerCase(Locale.ROOT);
    var relayed = new Relayed(name, role, r.method, r.url, r.prefix, r.headers, r.body);
    return Context.request(Message.of("console").with("value", Codec.of(Relayed.class).write("the request", relayed)), null).value(Codec.of(Response.class), null);
  }
}
