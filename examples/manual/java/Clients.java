package manual;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import pawl.Exploration;

/** The services that the recipes call. */
class Clients {
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();
  static volatile Scanner statuses = new Scanner(""); // of the next requests; then 200
  static volatile String validToken;

  /** Has its effect in each attempt, even if the status is 503. */
  static String send(String effect) {
    int status = statuses.hasNext() ? statuses.nextInt() : 200;
    if (status / 100 != 4) EFFECTS.add(effect);
    Statuses.check(status, "60");
    return "sent";
  }

  static void shipTo(String address, String key) { send("ship to " + address); }
  static void askToLogIn(String account, String key) { send("ask to log in: " + account); }
  static void mail(List<String> lines, String key) { send("mail " + String.join(", ", lines)); }
  static void mailTranscript(String transcript, String key) { send("mail " + transcript); }
  static String postText(String text, String key) { return send("post " + text); }
  static void sendByPrimary(String text, String key) { send("primary " + text); }
  static void sendByFallback(String text, String key) { send("fallback " + text); }
  static String runModel(String audio, String key) { return "words of " + audio; }

  static void copyChanges(String account, String key) {
    send("copy " + account);
    Exploration.advance(Duration.ofMinutes(5));
  }

  /** Accepts each refresh token once. */
  static Grant exchange(String refreshToken) {
    Statuses.check(refreshToken.equals(validToken) ? 200 : 400, "");
    send("refresh");
    validToken = refreshToken + "+";
    return new Grant(validToken, Duration.ofHours(1));
  }
}

record Grant(String refreshToken, Duration lifetime) {}

class Vault {
  static final Map<String, Grant> GRANTS = new ConcurrentHashMap<>();

  static Grant load(String account) { return GRANTS.get(account); }
  static void compareAndSwap(String account, Grant old, Grant fresh) { GRANTS.replace(account, old, fresh); }
}
