package pawl;

import java.util.Locale;
import java.util.Map;

/** The web console, for any web server. For Spring and other servlet containers there is {@code pawl.spring.ConsoleServlet}. */
public final class WebConsole {
  /** The largest body that a request may have. */
  public static final int BODY_LIMIT = 8 << 20;

  /** An operator may do everything, a viewer may read, and a monitor may read all but inputs, results and state. */
  public enum Role {
    OPERATOR,
    VIEWER,
    MONITOR
  }

  /** A user of the console. The journal records the name with each of their acts. */
  public record User(String name, Role role) {}

  /** The url is the path and the query as they were sent, and the prefix the path at which the console is mounted. */
  public record Request(String method, String url, String prefix, Map<String, String> headers, byte[] body) {}

  /** The answer to a request. */
  public record Response(int status, Map<String, String> headers, byte[] body) {}

  private record Relayed(String name, String role, String method, String url, String prefix, Map<String, String> headers, byte[] body) {}

  private WebConsole() {}

  /** Answers a request of the user that the application has logged in. For null the answer is 403. */
  public static Response answer(Request r, User user) {
    if (r.body.length > BODY_LIMIT) return new Response(413, Map.of(), new byte[0]);
    String name = user == null ? "" : user.name, role = user == null ? "" : user.role.name().toLowerCase(Locale.ROOT);
    var relayed = new Relayed(name, role, r.method, r.url, r.prefix, r.headers, r.body);
    App.link().need("console");
    return Context.request(Message.of("console").with("value", Codec.of(Relayed.class).write("the request", relayed)), null).value(Codec.of(Response.class), null);
  }
}
