package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;

/** Connects to an engine. After a PawlError, another attempt is useless. */
final class Dialer {
  private static final int SILENCE = 10_000; // milliseconds; over TCP the server sends a ping every 2 seconds
  private static final String NONCE = "Pawl-Nonce:";

  private Dialer() {}

  static Connection dial(String engine, String token, String outbox) throws IOException {
    if (outbox != null && engine.matches("(unix|https?):.*")) {
      throw new PawlError("bad_method", "the option outbox works only if this process starts the engine, but it connects to a server: "
          + "remove the option, and pass --outbox to pawl serve");
    }
    if (engine.startsWith("unix:")) {
      return upgrade(new Connection(SocketChannel.open(UnixDomainSocketAddress.of(engine.substring("unix:".length())))), "localhost", token, false);
    }
    if (!engine.startsWith("http:") && !engine.startsWith("https:")) {
      String relayed = outbox == null ? Options.variable("PAWL_OUTBOX", "") : outbox;
      return child(List.of(), Map.of("PAWL_ENGINE", engine, "PAWL_TOKEN", token, "PAWL_OUTBOX", relayed, "PAWL_EMBED_STAYS", "1")); // arguments would show a password to all users
    }
    try {
      return overTcp(engine, token, "");
    } catch (TicketNeeded e) {
      return overTcp(engine, token, e.nonce);
    }
  }

  /** The server has the token of its owner, and has named the nonce for a ticket. */
  @SuppressWarnings("serial")
  private static final class TicketNeeded extends IOException {
    final String nonce;

    TicketNeeded(String nonce) {
      this.nonce = nonce;
    }
  }

  private static Connection overTcp(String engine, String token, String nonce) throws IOException {
    var url = URI.create(engine).toURL(); // a URI has no host if the name has an underscore
    var tcp = new Socket();
    try {
      tcp.connect(new InetSocketAddress(url.getHost(), url.getPort() < 0 ? url.getDefaultPort() : url.getPort()), SILENCE);
      tcp.setSoTimeout(SILENCE);
      tcp.setTcpNoDelay(true);
      var c = new Connection(engine.startsWith("https:") ? Tls.secure(tcp, url.getHost(), url.getQuery()) : tcp, tcp);
      return upgrade(c, url.getAuthority(), nonce.isEmpty() ? token : Owner.ticket(tcp, nonce), token.isEmpty() && nonce.isEmpty());
    } catch (IOException | RuntimeException e) {
      tcp.close();
      throw e;
    }
  }

  /** Returns the data directory that dial would open, or "" for a server or a shared engine. */
  static String directoryOf(String engine) {
    if (engine.startsWith("local:")) return URLDecoder.decode(engine.replaceAll("^local:|\\?.*", "").replace("+", "%2B"), UTF_8);
    return engine.matches("(?s)[^/]{2,}:.*") ? "" : engine;
  }

  static Connection child(List<String> flags, Map<String, String> variables) {
    try {
      var builder = new ProcessBuilder(Main.program().orElse("pawl"), "embed").redirectError(ProcessBuilder.Redirect.INHERIT);
      builder.command().addAll(flags);
      builder.environment().putAll(variables);
      return new Connection(builder.start());
    } catch (IOException e) {
      throw new PawlError("no_app", "cannot start the engine (" + e.getMessage() + "): " + Main.NO_PROGRAM);
    }
  }

  private static Connection upgrade(Connection c, String host, String token, boolean mayAsk) throws IOException {
    String proof = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    byte[] request = ("GET /v1/lines HTTP/1.1\r\nHost: " + host + "\r\nConnection: Upgrade\r\nUpgrade: pawl-lines\r\n" + proof + "\r\n").getBytes(UTF_8);
    try {
      c.write(request, request.length);
      String status = c.readLine().replaceFirst("\\S*", "").strip();
      if (status.startsWith("5")) throw new IOException(host + " answers " + status);
      for (String line; mayAsk && status.startsWith("401") && !(line = c.readLine()).isBlank(); ) {
        if (line.regionMatches(true, 0, NONCE, 0, NONCE.length())) throw new TicketNeeded(line.substring(NONCE.length()).strip());
      }
      if (!status.startsWith("101")) throw new PawlError("no_app", host + " answers " + status + ": check " + (status.startsWith("401") ? "PAWL_TOKEN" : "PAWL_ENGINE"));
      while (!c.readLine().isBlank()) continue;
      return c;
    } catch (IOException | PawlError e) {
      c.end();
      throw e;
    }
  }
}
