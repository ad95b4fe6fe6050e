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
  int dollars; // earlier releases stored the balance here
  int cents;

  @Override
  protected void activate() {
    cents += 100 * dollars;
    dollars = 0;
  }

  public int spend(int amount) {
    if (amount > cents) throw new Failure("not enough funds");
    return cents -= amount;
  }

  @ReadOnly
  public int balance() {
    return cents + 100 * dollars; // the balance may not be converted yet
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
  @Name("GiftCard")
  static class FilledGiftCard extends GiftCard {
    /** Writes as the earlier release did. */
    public void fill(int amount) {
      dollars = amount;
    }
  }

  @Name("Room")
  static class ReadRoom extends Room {
    public long size() {
      return messages.size();
    }
  }

  static void main() {
    play("convert state", () -> {
      var card = ref(FilledGiftCard.class, "ann");
      card.call(FilledGiftCard::fill, 50);
      advance(Duration.ofHours(1)); // the actor leaves memory
      int before = card.call(GiftCard::balance);
      try {
        card.call(GiftCard::spend, 9000);
      } catch (Failure declined) {
        System.out.println(before + " " + card.call(GiftCard::balance) + " " + card.call(GiftCard::spend, 150) + " " + card.call(GiftCard::balance));
      }
    }, FilledGiftCard.class);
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
