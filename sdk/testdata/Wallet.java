import static pawl.Pawl.*;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import pawl.*;

/** The wallets of TestMethodsCannotCreateMoney; wallet.mjs and wallet.py have the same. */
@SuppressWarnings("serial")
public class Wallet extends Actor {
  private static final boolean IS_FIXED = System.getenv("PAWL_APP_VERSION").equals("fixed");
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static class Refused extends Failure {
    Refused(String message) { super(message); }
  }

  public static class Shop extends Actor {
    int cents;

    public int price() { return cents; }
    public int add(int more) { return cents += more; }

    public void sell(String callBack) {
      var buyer = ref(Wallet.class, id());
      switch (callBack) {
        case "writes" -> buyer.call(Wallet::add, 1);
        case "fails" -> {
          try {
            buyer.call(Wallet::decline);
          } catch (Refused _) {
            // The sale needs no address.
          }
        }
        default -> {
          if (buyer.call(Wallet::address) != 70) throw new AssertionError("the call back misses the debit");
        }
      }
      if (callBack.equals("refuses")) throw new Refused("sold out");
    }
  }

  int balance = 100;
  String greeting = "";
  PawlMap<String, String> notes;

  private static void post(String path, String key) {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("LEDGER") + "/" + path)).header("Idempotency-Key", key).POST(HttpRequest.BodyPublishers.noBody());
    int status;
    try {
      status = HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
    if (status == 400) throw new Refused("refused");
    if (status != 200) throw new Retry("unavailable", Duration.ofMillis(10));
  }

  @Override
  protected void activate() {
    if (!id().startsWith("hook")) return;
    greeting = uuid().toString();
    notes.put("greeting", greeting);
    shop("").call(Shop::price);
  }

  private Ref<Shop> shop(String suffix) { return ref(Shop.class, id() + suffix); }
  private Ref<Wallet> payee() { return ref(Wallet.class, id() + "-payee"); }
  private void send(String what, ActOption... options) { actOn(what.split("/")[0], Wallet::post, id() + "/" + what, null, options); }
  private void pause() { send("pause", Declaration.READ_STEP); }

  private void debit(int cents) {
    if (balance < cents) throw new Refused("no funds");
    balance -= cents;
  }

  @ReadOnly public int peek() { return balance; }
  public int address() { return balance; }
  public int add(int cents) { return balance += cents; }
  public void decline() { throw new Refused("no address"); }
  public void busy() { pause(); }

  public void donate(int cents) {
    debit(cents);
    payee().target(Wallet::add, cents).start();
    if (!IS_FIXED) throw new Refused("too late");
  }

  public void give(int cents) {
    debit(cents);
    payee().call(Wallet::add, cents);
    send("mail");
  }

  public void payOut() {
    send("wire/" + balance);
    balance = 0;
  }

  public void withdraw(String fault) {
    send("wire/30");
    if (!IS_FIXED && fault.equals("bug")) throw new IllegalStateException("a bug");
    debit(30);
    if (!IS_FIXED) throw new Refused("too late");
  }

  public void pay() {
    int price = shop("").call(Shop::price);
    send("wire/" + price);
    pause();
    debit(price);
  }

  public void reserve() {
    int cents = IS_FIXED ? 90 : 100;
    shop("").target(Shop::add, cents).callWithUndo(shop("").target(Shop::add, -cents));
    pause();
    debit(cents);
  }

  public void buy(String callBack) {
    debit(30);
    shop("").call(Shop::sell, callBack);
    pause();
  }

  public int transfer() {
    debit(30);
    return payee().tail(Wallet::add, 30);
  }

  public boolean stamp() {
    for (String name : List.of("first", "second")) {
      actOn(name, (String _, String key) -> post(id() + "/" + name, key), now() + " " + arrived() + " " + uuid() + " " + random());
      shop("").call(Shop::add, 1);
    }
    pause();
    return now().isAfter(arrived());
  }

  public void spread() {
    for (int cents : IS_FIXED ? List.of(3, 2, 1) : List.of(1, 2, 3)) {
      shop("-" + cents).call(Shop::add, 1);
      shop("").call(Shop::add, cents);
      shop("-" + cents).call(Shop::price);
      if (!IS_FIXED) pause();
    }
  }

  public void logIn() {
    shop("").call(Shop::add, 1);
    throw new Refused("wrong password");
  }

  public int poll() {
    int price = shop("").call(Shop::price);
    if (price > 0) return price;
    send("polled", Declaration.READ_STEP);
    throw new Retry("no price", Duration.ofMillis(10));
  }

  public String talk() {
    send("wire/30");
    debit(30);
    try {
      return act("think", String.class, key -> {
        post(id() + "/think", key);
        new CountDownLatch(1).await();
        return "finished";
      });
    } catch (PawlError e) {
      return e.code();
    }
  }

  public static void main(String[] arguments) {
    serve(Wallet.class, Shop.class);
    System.out.println("hosting");
    await();
  }
}
