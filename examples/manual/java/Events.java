package manual;

import static manual.Manual.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.*;
import pawl.*;

// snippet: reply
class Basket extends Workflow {
  public int run(int price) {
    Question<String> coupon = ask("coupon", String.class, null, null);
    if (!coupon.await().equals("SPRING")) {
      coupon.reply("unknown code");
      return price;
    }
    coupon.reply("accepted");
    return price - 500;
  }
}

// snippet: request-step
class Pickup extends Workflow {
  public void run(String item) {
    String shelf = ref(Stock.class, "oslo").request("reserve", item, String.class, null, undo(PutBack.class));
    actOn("pick", Partners::pick, shelf);
  }
}

// snippet: batch
class Digest extends Workflow {
  public void run(String email) {
    var lines = new ArrayList<>(List.of(email));
    lines.addAll(receiveBatch("note", String.class, new Batch(100, Duration.ofMinutes(5), Duration.ofHours(1))));
    actOn("mail", Partners::mail, lines);
  }
}
// end of snippet

class Stock extends Workflow {
  public void run(String shelf) {
    Question<String> reserve = ask("reserve", String.class, null, null);
    reserve.await();
    reserve.reply(shelf);
  }
}

class Subscription extends Workflow {
  public String run(String plan) {
    sleep("term", Duration.ofHours(2));
    return plan;
  }
}

class PutBack extends UndoFunction<String, String> {
  public void run(String item, String key, String shelf) { Partners.say("put back", item); }
}

/** Runs the snippets of docs/guides/events.md. */
class Events {
  static void main() {
    play("reply", () -> {
      String clickId = "c1";
      // snippet: request
      String verdict = ref(Basket.class, "b7").target(Basket::run, 2500)
          .startAndRequest("coupon", "SPRING", clickId, String.class, Duration.ofSeconds(30));
      // end of snippet
      System.out.println(verdict);
    }, Basket.class);
    play("request step", () -> {
      ref(Stock.class, "oslo").start(Stock::run, "A4");
      ref(Pickup.class, "p1").start(Pickup::run, "lamp").result();
    }, Pickup.class, Stock.class, PutBack.class);
    play("batch", () -> {
      for (var notes : List.of(List.of("a", "b"), List.of("c"))) {
        for (String note : notes) {
          String noteId = "note " + note;
          // snippet: next-run
          ref(Digest.class, "ann").target(Digest::run, "ann@example.org").offerOrStartNext("note", note, noteId);
          // end of snippet
        }
        advance(Duration.ofMinutes(10));
      }
    }, Digest.class);
    play("new run", () -> {
      System.out.println(ref(Subscription.class, "ann").start(Subscription::run, "basic").began() ? "began" : "found");
      advance(Duration.ofHours(1));
      ref(Subscription.class, "ann").cancelRun("too small");
      for (String checkoutId : List.of("c1", "c1", "c2")) {
        // snippet: new-run
        boolean began = ref(Subscription.class, "ann").target(Subscription::run, "pro").startNewRun(checkoutId).began();
        // end of snippet
        System.out.println(began ? "began" : "found");
      }
      System.out.println(ref(Subscription.class, "ann").start(Subscription::run, "late").result());
    }, Subscription.class);
    play("early cancel", () -> {
      // snippet: early-cancel
      boolean found = ref(Basket.class, "b7").cancelRunOrWait("withdrawn");
      // end of snippet
      if (!found) sayIfCanceled(ref(Basket.class, "b7").start(Basket::run, 2500));
    }, Basket.class);
  }
}
