import static pawl.Pawl.*;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import pawl.*;

/** The payments of TestADoubtIsNotForgotten; doubts.mjs and doubts.py have the same. */
@SuppressWarnings("serial")
public class Doubts {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

  public static class Declined extends Failure {
    Declined(String message) { super(message); }
  }

  private static void post(String path, String key) {
    var request = HttpRequest.newBuilder(URI.create(System.getenv("LEDGER") + "/" + path)).header("Idempotency-Key", key).POST(HttpRequest.BodyPublishers.noBody());
    try {
      HTTP.send(request.build(), HttpResponse.BodyHandlers.discarding());
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String charge(String path, String key) {
    if (!SEEN.add(key)) throw new Declined("insufficient funds");
    post(path, key);
    if (path.endsWith("visa")) throw new Retry("status 503");
    return "amex";
  }

  public static class Refund extends UndoFunction<String, String> {
    public void run(String path, String key, String result) { post(path.replace("visa", "refund"), actionKey()); }
  }

  private static String tryCards(String name) {
    try {
      return actOn("first", String.class, Doubts::charge, name + "/visa", name.endsWith("undo") ? undo(Refund.class) : null);
    } catch (RuntimeException e) {
      if (name.endsWith("tested") && !outcomeUnknown(e)) throw e;
    }
    return actOn("second", String.class, Doubts::charge, name + "/amex");
  }

  @Name("order")
  public static class Order extends Workflow {
    public String run(String name) { return tryCards(name); }
  }

  public static class Till extends Actor {
    String card = "";

    public String pay() { return card = tryCards(id()); }
  }

  public static void main(String[] arguments) {
    serve(Order.class, Refund.class, Till.class);
    System.out.println("hosting");
    await();
  }
}
