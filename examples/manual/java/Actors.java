package manual;

import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.*;
import pawl.*;

// snippet: account
class Account extends Actor {
  int balance;

  public int deposit(int cents) {
    return balance += cents;
  }
}

// snippet: chat
class Chat extends Actor {
  PawlLog<String> messages;

  public void send(String prompt) {
    var slow = new Backoff().timeout(Duration.ofMinutes(2));
    messages.append(act("reply", String.class, key -> Partners.streamModel(prompt, messages::preview), null, slow));
  }

  @ReadOnly
  public long count() {
    return messages.size();
  }
}

// snippet: index
class Ticket extends Actor {
  @Indexed String status = "new";

  public void move(String status) {
    this.status = status;
  }
}

// snippet: compound-index
@Indexed(fields = {"seller", "ends"}, where = "status=open")
class Listing extends Actor {
  String seller = "", status = "draft", title = "";
  Instant ends;
  int price;
  // end of snippet

  public void open(int days) {
    seller = "ann";
    status = "open";
    title = id();
    ends = Instant.parse("2030-01-01T00:00:00Z").plus(Duration.ofDays(days));
    price = 10 * days;
  }
  // snippet: compound-index
}

// snippet: action-reads
class ChatExport extends Workflow {
  public String run(String id) {
    return actOn("export", String.class, ChatExport::transcript, id);
  }

  static String transcript(String id, String key) {
    var chat = ref(Chat.class, id);
    long count = chat.call(Chat::count); // a read-only method
    return count + " messages: " + String.join(" ", chat.readLog("messages", String.class, 1).map(Map.Entry::getValue).toList());
  }
}

// snippet: label
class Delivery extends Workflow {
  public String run(String customer) {
    setLabel("customer", customer);
    return actOn("ship", String.class, Partners::complete, customer);
  }
}

// snippet: renamed-field
record Money(@Was("cents") int amount) {}

class Wallet extends Actor {
  Money money = new Money(0);

  public int add(int n) {
    money = new Money(money.amount() + n);
    return money.amount();
  }
}

// snippet: one-commit
@ActionsOnly
class Meter extends Actor {
  int total;

  public int add(int n) {
    return total += n;
  }
}

// snippet: foreign
@Name("Delivery")
abstract class Shipping extends Workflow { // another worker runs this workflow
  public abstract String run(String customer);
}
// end of snippet

/** Runs the snippets of the other guides, on a real engine. */
class Actors {
  static void main() {
    System.out.println("# actors");
    // snippet: hook
    around((op, proceed) -> {
      try {
        return proceed.call();
      } catch (Exception e) {
        System.err.println(op.name() + " of " + op.type() + "/" + op.id() + " has failed: " + e);
        throw e;
      }
    });
    // snippet: host
    serve(Trial.class);
    // end of snippet
    serve(Account.class, Chat.class, Ticket.class, Listing.class, Meter.class, Wallet.class, ChatExport.class, Delivery.class, Summary.class);
    // snippet: account
    // In a handler, a workflow or another actor:
    int balance = ref(Account.class, "ann").call(Account::deposit, 500);
    // end of snippet
    System.out.println(balance);
    System.out.println(ref(Meter.class, "gas").call(Meter::add, 3));
    System.out.println(ref(Wallet.class, "ann").call(Wallet::add, 10));
    followChat();
    RunLogs.followSummary();
    findTickets();
    findListings();
    System.out.println(ref(ChatExport.class, "1").call(ChatExport::run, "ann"));
    findRuns();
    eraseCustomer("ann");
    showDeliveries("ann", null);
    System.out.println(ref(Account.class, "ann").call(Account::deposit, 1));
    // snippet: foreign
    String label = ref(Shipping.class, "18").start(Shipping::run, "bo").result();
    // end of snippet
    System.out.println(label);
    System.out.println("# check");
    // snippet: check
    List<String> findings = check(List.of(Trial.class)); // in place of serve
    if (!findings.isEmpty()) throw new IllegalStateException(String.join("\n", findings));
    // end of snippet
    System.out.println("0 findings");
  }

  static boolean show(Update<String> update) {
    if (update instanceof Update.Entry<String> entry) System.out.println(entry.value());
    return false;
  }

  static boolean showCount(long count) {
    System.out.println(count);
    return false;
  }

  static void followChat() {
    var chat = ref(Chat.class, "ann");
    String cursor = "";
    chat.call(Chat::send, "hello");
    // snippet: follow
    try (var updates = chat.follow("messages", String.class, cursor)) {
      for (var update : updates) {
        if (!show(update)) break;
      }
    }
    // snippet: watch
    try (var counts = chat.watch(Chat::count)) {
      for (long count : counts) {
        if (!showCount(count)) break;
      }
    }
    // end of snippet
  }

  static void findTickets() {
    ref(Ticket.class, "t1").call(Ticket::move, "waiting");
    // snippet: find
    var byStatus = index(Ticket.class, "status", String.class);
    byStatus.find("waiting").forEach(found -> System.out.println(found.ref().id()));
    Map<String, Long> counts = byStatus.count(); // {waiting=1}
    // end of snippet
    System.out.println(counts.get("waiting"));
  }

  static void findListings() {
    ref(Listing.class, "vase").call(Listing::open, 1);
    ref(Listing.class, "lamp").call(Listing::open, 3);
    // snippet: compound-find
    record Teaser(String title, int price) {}
    var open = index(Listing.class, "ends", Instant.class).where("seller", "ann").where("status", "open").descending();
    open.rows(Teaser.class, null, null).forEach(row -> System.out.println(row.fields().title() + " " + row.fields().price()));
    // end of snippet
  }

  // snippet: my-runs
  static String showDeliveries(String customer, String cursor) {
    var page = runs(Delivery.class).label("customer", customer).limit(20).page(cursor, Delivery::run);
    for (var run : page.runs()) System.out.println(String.join(" ", run.id(), run.status(), run.input(), run.result()));
    return page.next(); // null on the last page
  }
  // end of snippet

  // snippet: erase
  static void eraseCustomer(String id) {
    var erased = new Erasure().label("customer", id).actors(List.of(ref(Account.class, id))).run();
    System.out.println("erased runs: " + erased.runs().size());
  }
  // end of snippet

  static void findRuns() {
    ref(Delivery.class, "17").start(Delivery::run, "ann").result();
    showDeliveries("ann", null);
    // snippet: runs
    var steps = runs(Delivery.class).steps("17");
    // end of snippet
    System.out.println(steps.get(0).name());
  }
}
