package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The credential for a server that this user has started without a token (docs/reference/http.md#the-owners-token). */
final class Owner {
  private Owner() {}

  /** Returns a bearer token that is valid only for the process with this nonce at the other end, or "" if the user has no token. */
  static String ticket(Socket server, String nonce) {
    var ip = server.getInetAddress();
    String address = ip instanceof Inet6Address && ip.isLoopbackAddress() ? "::1" : ip.getHostAddress(); // Java writes all groups
    // The server takes the directory from the environment, and user.home does not.
    String home = Options.variable(File.separatorChar == '\\' ? "USERPROFILE" : "HOME", System.getProperty("user.home"));
    try {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(Files.readString(Path.of(home, ".pawl", "token")).strip().getBytes(UTF_8), "HmacSHA256"));
      return HexFormat.of().formatHex(mac.doFinal(("ticket " + address + " " + server.getPort() + " " + nonce).getBytes(UTF_8)));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      return "";
    }
  }
}
