package manual;

import static manual.Manual.play;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.*;
import pawl.*;

// snippet: statuses
class Rejected extends Failure {
  Rejected(String message) { super(message); }
}

class Statuses {
  static void check(int status, String retryAfter) {
    if (status / 100 == 2) return;
    String text = "status " + status + " from the partner";
    switch (status) {
      case 402 -> throw new Declined();
      case 400, 422 -> throw new Rejected(text);
      case 401, 403, 429 -> {
        long seconds = retryAfter.matches("\\d{1,18}") ? Long.parseLong(retryAfter) : 0;
        throw new NotDone(text, Duration.ofSeconds(Math.min(seconds, 3600)));
      }
      default -> throw new IllegalStateException(text); // such as 409 or 503: it may have happened
    }
  }
}

// snippet: not-done
class Posts {
  static String send(String text, String key) {
    int status = Network.post(text);
    if (status == 401 || status == 429) throw new NotDone("status " + status); // certainly no effect: Pawl retries
    if (status == 400) throw new Rejected("the text is invalid"); // a declared error: no retry
    if (status != 200) throw new IllegalStateException("status " + status); // the request may have taken effect
    return "posted";
  }
}
// end of snippet

class Share extends Workflow {
  public String run(String text) { return actOn("post", String.class, Posts::send, text, null, Declaration.AT_MOST_ONCE); }
}

class Network {
  static Scanner script; // the statuses of the next requests

  static int post(String text) { return script.nextInt(); }
}

/** Has the policy of the tutorials' mail. */
class Notify extends Workflow {
  static void mail(String retryAfter, String key) { Statuses.check(Network.post(""), retryAfter); }

  public String run(String retryAfter) {
    var began = now();
    try {
      actOn("mail", Notify::mail, retryAfter, null, new Backoff().attempts(8).first(Duration.ofMinutes(1)).max(Duration.ofHours(1)));
    } catch (Declined e) {
      return "declined";
    } catch (Rejected e) {
      return "rejected";
    } catch (RuntimeException e) {
      if (!outcomeUnknown(e)) throw e;
      throw new Failure("in doubt");
    }
    return Duration.between(began, now()).toHours() > 0 ? "sent after an hour or more" : "sent";
  }
}

/** Runs the snippets about the answers of partners. */
class Tries {
  static void mail(String retryAfter, String statuses) {
    Network.script = new Scanner(statuses);
    try {
      System.out.println(statuses + ": " + ref(Notify.class, statuses).start(Notify::run, retryAfter).result());
    } catch (RuntimeException e) {
      System.out.println(statuses + ": " + e.getMessage());
    }
  }

  static void main() {
    play("statuses", () -> {
      for (String statuses : List.of("201", "400", "401 403 429 422", "409 400", "500 400", "503 402", "409 503 200")) mail("", statuses);
      mail("Fri, 31 Dec 1999 23:59:59 GMT", "429 204");
      mail("3600", "429 200");
      mail("1", "429 429 429 429 429 429 429 200");
    }, Notify.class);
    play("not done", () -> {
      Network.script = new Scanner("401 429 200");
      System.out.println("401 429 200: " + ref(Share.class, "1").start(Share::run, "Hello").result());
    }, Share.class);
  }
}
