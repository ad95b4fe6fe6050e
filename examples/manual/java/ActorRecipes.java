package manual;

import static manual.Manual.play;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import pawl.*;

// snippet: convert-state
class GiftCard extends Actor {
  record InDollars(int dollars) {}
  record InCents(int cents) {}

  int cents;

  @Conversion(to = 2)
  static InCents toCents(InDollars old) {
    return new InCents(100 * old.dollars());
  }

  public int add(int amount) {
    return cents += amount;
  }
}

// snippet: drop-duplicates
class Revenue extends Actor {
  record Receipt(String id, int cents) {}

  int total;
  PawlMap<String, Boolean> seen;

  public int book(Receipt receipt) {
    if (seen.containsKey(receipt.id())) return total;
    seen.put(receipt.id(), true);
    ref(this).later(Duration.ofDays(30), Revenue::forget, receipt.id());
    return total += receipt.cents();
  }

  public void forget(String id) {
    seen.remove(id);
  }
}

// snippet: expire
class Room extends Actor {
  int posted;
  PawlLog<String> messages;

  public int post(String text) {
    messages.append(text);
    ref(this).target(Room::expire).schedule("expire", When.at(now().plus(Duration.ofDays(30))));
    return ++posted;
  }

  public void expire() {
    clearState();
  }
}

// end of snippet

/** Runs the recipes for actors. */
class ActorRecipes {
  @Name("Room")
  static class ReadRoom extends Room {
    public long size() {
      return messages.size();
    }
  }

  static void main() {
    play("convert state", () -> {
      var card = ref(GiftCard.class, "ann");
      int before = card.call(GiftCard::add, GiftCard.toCents(new GiftCard.InDollars(50)).cents());
      advance(Duration.ofHours(1)); // the actor leaves memory
      System.out.println(before + " " + card.call(GiftCard::add, 150));
    }, GiftCard.class);
    play("drop duplicates", () -> {
      var totals = new StringJoiner(" ");
      for (String id : List.of("r1", "r1", "r2", "r1")) {
        totals.add("" + ref(Revenue.class, "shop").call(Revenue::book, new Revenue.Receipt(id, 5)));
        advance(Duration.ofDays(11));
      }
      System.out.println(totals);
    }, Revenue.class);
    play("expire", () -> {
      var room = ref(ReadRoom.class, "lobby");
      var posted = new StringJoiner(" ");
      for (int silence : List.of(29, 29, 31, 0)) {
        posted.add("" + room.call(Room::post, "hi"));
        advance(Duration.ofDays(silence));
      }
      System.out.println(posted + " " + room.call(ReadRoom::size));
    }, ReadRoom.class);
  }
}
