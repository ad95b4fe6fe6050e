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
      System.out.println(ref(Subscription.class, "ann").attach(Subscription::run).result());
    }, Subscription.class);
    play("early cancel", () -> {
      // snippet: early-cancel
      boolean found = ref(Basket.class, "b7").cancelRunOrWait("withdrawn");
      // end of snippet
      if (!found) sayIfCanceled(ref(Basket.class, "b7").start(Basket::run, 2500));
    }, Basket.class);
  }
}
