import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import pawl.*;

/** Hosts the lives of package lives. serve.go describes the world's interface. */
@DefaultPolicy(keyLife = "876000h") // serve.go gives the reason
public class Player {
  record Order(String deed, String what, int sum) {}

  record Leg(String id, int number, List<String> books) {}

  static class Refused extends Failure {
    Refused() { super("refused"); }
  }

  static Map<String, List<List<Play.Step>>> programs;

  /** Sends a POST, or a GET if the body is null. */
  static String fetch(String body) {
    try {
      var connection = (HttpURLConnection) URI.create(System.getenv("LIVES")).toURL().openConnection();
      if (body != null) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      if (connection.getResponseCode() == HttpURLConnection.HTTP_PAYMENT_REQUIRED) throw new Refused();
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) throw new IllegalStateException(connection.getResponseMessage());
      try (var answer = connection.getInputStream()) {
        return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String request(Order order, String key) {
    return fetch(order.deed + " " + order.what + " " + order.sum + " " + key);
  }

  @Name("revoke")
  static class Revoke extends UndoFunction<Order, Void> {
    public void run(Order order, String key, Void result) {
      request(new Order("take_back", order.what, 0), key);
    }
  }

  static class Desk extends Actor {
    public void takeBack(String what) {
      request(new Order("take_back", what, 0), Pawl.undoneId());
    }

    public void checkout(String what) {
      Pawl.ref(Wallet.class, what).once("debit", Wallet::debit, what);
      Pawl.actOn("book", String.class, Player::request, new Order("boot", what, 0));
    }
  }

  static class Wallet extends Actor {
    int debits;

    public void debit(String what) {
      request(new Order("debit", what, 0), what + "/" + ++debits);
    }
  }

  @Name("digest")
  static class Digest extends Workflow {
    public void run(String unused) {
      for (String what : receiveBatch("note", String.class, new Batch(2, null, null))) {
        Pawl.actOn("mail", String.class, Player::request, new Order("mail", what, 0));
      }
    }
  }

  @Name("claim")
  static class Claim extends Workflow {
    public String run(String what) {
      return Pawl.actOn("give up", String.class, Player::request, new Order("give_up", what, 0));
    }
  }

  @Name("parcel")
  @Keep(seconds = 1)
  static class Parcel extends Workflow {
    public String run(String what) {
      return what;
    }
  }

  @Name("life")
  @Keep(days = 20000)
  @FormerStep(was = "*", is = "now *")
  static class Life extends Workflow {
    public List<String> run(Leg leg) {
      var code = programs.get(leg.id);
      var play = new Play(leg.books);
      play.block(code.get(leg.number));
      if (leg.number + 1 == code.size()) return play.books;
      return Pawl.ref(this).tail(Life::run, new Leg(leg.id, leg.number + 1, play.books));
    }
  }

  @Name("booth")
  @LimitRuns("BOOTHS")
  static class Booth extends Workflow {
    static final Limit BOOTHS = Limit.named("booths").atOnce(1);

    public List<String> run(Leg leg) {
      var play = new Play(leg.books);
      play.block(programs.get(leg.id).get(0));
      return play.books;
    }
  }

  public static void main(String[] args) throws IOException {
    programs = new ObjectMapper().readValue(fetch(null), new TypeReference<>() {});
    Pawl.serve(Desk.class, Wallet.class, Revoke.class, Life.class, Digest.class, Claim.class, Parcel.class, Booth.class);
    System.out.println("the player is ready");
    Pawl.await();
  }
}
