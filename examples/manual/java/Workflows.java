package manual;

import static manual.Manual.play;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.*;
import pawl.*;

// snippet: trial
class Trial extends Workflow {
  public String run(String email) {
    sleep("trial", Duration.ofDays(3));
    for (int week = 0; week < 3; week++) {
      actOn("remind", Partners::remind, email);
      try {
        return receive("paid", String.class, Duration.ofDays(7));
      } catch (Expired e) {
        // remind again
      }
    }
    return "lapsed";
  }
}

// snippet: branches
class Cheapest extends Workflow {
  public int run(List<String> carriers) {
    List<Integer> prices = parallelMap(carriers, carrier -> actOn("quote", Integer.class, Partners::quote, carrier));
    return Collections.min(prices);
  }
}

// snippet: auction
class Auction extends Workflow {
  public int run(int best) {
    Question<Void> closes = timer("closes", Duration.ofDays(7));
    while (true) {
      Question<Integer> bid = ask("bid", Integer.class, null, null);
      if (any(bid, closes) == closes) return best;
      best = Math.max(best, bid.await());
    }
  }
}

// snippet: start-in-workflow
class Fulfill extends Workflow {
  public String run(String customer) {
    var parcel = ref(Ship.class, uniqueId()).start(Ship::run, "express");
    if (ref(Welcome.class, customer).start(Welcome::run).began()) actOn("coupon", Partners::sendCoupon, customer);
    return parcel.result();
  }
}

// snippet: children
class ShipAll extends Workflow {
  public List<String> run(List<String> parcels) {
    return parallelMap(parcels, id -> ref(Ship.class, id).delegate("ship", Ship::run, "express").await());
  }
}

// snippet: finally
class Maintain extends Workflow {
  public void run(String table) {
    actOn("lock", Partners::lock, table, undoFinally(Unlock.class));
    var slow = new Backoff().timeout(Duration.ofHours(1));
    actOn("migrate", Partners::migrate, table, null, slow);
  }
}

// snippet: clean-up
class Preview extends Workflow {
  public void run(String server) {
    try {
      actOn("create", Partners::createServer, server, null, Declaration.REPEAT_STEP); // null: no undo
      sleep("review", Duration.ofDays(7));
    } finally {
      cleanUp(() -> actOn("delete", Partners::deleteServer, server));
    }
  }
}

// snippet: monthly
class Monthly extends Workflow {
  public void run(int month) {
    actOn("charge", Partners::chargeMonth, month, undo(Credit.class));
    sleep("month", Duration.ofDays(30)); // a cancellation refunds only this month
    dropUndos();
    ref(this).tail(Monthly::run, month + 1);
  }
}

// snippet: rounds
class Boxes extends Workflow {
  public void run(int month) {
    actOn("charge", Partners::chargeMonth, month);
    ref(Box.class, uniqueId() + "-" + month).start(Box::run);
    sleep("month", Duration.ofDays(30));
    ref(this).tail(Boxes::run, month + 1);
  }
}

// snippet: patched
class Order extends Workflow {
  public String run(int cents) {
    if (patched("screening")) {
      if (!actOn("screen", Boolean.class, Partners::screen, cents)) return "rejected";
    }
    return actOn("charge", String.class, Partners::chargeCard, cents);
  }
}
// end of snippet

class Welcome extends Workflow {
  public void run() {}
}

class Ship extends Workflow {
  public String run(String mode) { return id() + " " + mode; }
}

class Box extends Workflow {
  public void run() { actOn("send", Partners::sendBox, id()); }
}

class PostOffice extends Actor {
  public String send(String parcel) { return ref(Ship.class, parcel).start(Ship::run, "express").result(); }
}

class Unlock extends UndoFunction<String, Void> {
  public void run(String table, String key, Void result) { Partners.say("unlock", table); }
}

class Credit extends UndoFunction<Integer, Void> {
  public void run(Integer month, String key, Void result) { Partners.say("credit month", month); }
}

/** Runs the snippets of docs/guides/workflows.md. */
class Workflows {
  static void main() {
    play("trial", () -> {
      // snippet: start
      var run = ref(Trial.class, "ann").start(Trial::run, "ann@example.org");
      // end of snippet
      advance(Duration.ofDays(11));
      String eventId = "e1";
      // snippet: offer
      ref(Trial.class, "ann").offer("paid", "pro", eventId);
      // end of snippet
      System.out.println(run.result());
    }, Trial.class);
    play("branches", () -> System.out.println(ref(Cheapest.class, "1").start(Cheapest::run, List.of("post", "ups")).result()), Cheapest.class);
    play("auction", () -> {
      var run = ref(Auction.class, "1").start(Auction::run, 100);
      ref(Auction.class, "1").offer("bid", 300, "b1");
      ref(Auction.class, "1").offer("bid", 200, "b2");
      advance(Duration.ofDays(8));
      System.out.println(run.result());
    }, Auction.class);
    play("children", () -> {
      System.out.println(String.join(", ", ref(ShipAll.class, "1").start(ShipAll::run, List.of("p1", "p2")).result()));
    }, ShipAll.class, Ship.class);
    play("start-in-workflow", () -> {
      for (String key : List.of("first", "second")) System.out.println(ref(Fulfill.class, "17").target(Fulfill::run, "ann").startNewRun(key).result());
    }, Fulfill.class, Ship.class, Welcome.class);
    play("finally", () -> ref(Maintain.class, "1").start(Maintain::run, "users"), Maintain.class, Unlock.class);
    play("clean-up", () -> {
      var run = ref(Preview.class, "1").start(Preview::run, "pr-7");
      advance(Duration.ofHours(1));
      run.cancel("merged");
    }, Preview.class);
    play("monthly", () -> {
      var run = ref(Monthly.class, "ann").start(Monthly::run, 1);
      advance(Duration.ofDays(45));
      run.cancel("quit");
    }, Monthly.class, Credit.class);
    play("rounds", () -> {
      var run = ref(Boxes.class, "ann").start(Boxes::run, 1);
      advance(Duration.ofDays(75));
      run.cancel("quit");
    }, Boxes.class, Box.class);
    play("start in a method", () -> System.out.println(ref(PostOffice.class, "1").call(PostOffice::send, "17")), PostOffice.class, Ship.class);
    play("patched", () -> ref(Order.class, "1").start(Order::run, 2500), Order.class);
  }
}
