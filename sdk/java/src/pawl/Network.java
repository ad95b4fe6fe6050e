package pawl;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The errors after which an action runs again. */
final class Network {
  /** By name, since a small runtime may lack their modules, and the clients need not be installed. */
  private static final Set<String> CLASSES = Set.of(
      "java.net.SocketException", "java.net.UnknownHostException", "java.io.InterruptedIOException", "java.io.EOFException",
      "java.nio.channels.ClosedChannelException", "java.net.http.HttpTimeoutException", "java.util.concurrent.TimeoutException",
      "java.sql.SQLTransientException", "java.sql.SQLRecoverableException", "com.stripe.exception.ApiConnectionException");

  /** Of Apache HttpClient 4 and 5, and of Reactor Netty. */
  private static final Set<String> SIMPLE_NAMES = Set.of(
      "NoHttpResponseException", "ConnectionClosedException", "TruncatedChunkException", "PrematureCloseException");

  /** URLConnection, HttpClient, channels and OkHttp have no class for these. */
  private static final Pattern MESSAGES = Pattern.compile(
      "(?i)^(Premature EOF|Invalid Http response|missing CR|Error writing to server|unexpected end of stream|Connection reset|Broken pipe"
          + "|Received RST_STREAM)|GOAWAY received|header parser received no bytes");

  private Network() {}

  /** Reports whether an error or one of its causes is of the network. Clients wrap these in their own classes. */
  static boolean caused(Throwable e) {
    SqlState ofDatabase = SqlState.classOf(e);
    if (ofDatabase == SqlState.CONFLICT || ofDatabase == SqlState.OUTAGE) return true;
    return Stream.iterate(e, cause -> cause != null && !(cause instanceof PawlException), Throwable::getCause).limit(8).anyMatch(Network::is);
  }

  private static boolean is(Throwable e) {
    boolean io = e instanceof IOException;
    return io && MESSAGES.matcher(String.valueOf(e.getMessage())).find()
        || Stream.<Class<?>>iterate(e.getClass(), Objects::nonNull, Class::getSuperclass)
            .anyMatch(c -> CLASSES.contains(c.getName()) || io && SIMPLE_NAMES.contains(c.getSimpleName()));
  }
}
