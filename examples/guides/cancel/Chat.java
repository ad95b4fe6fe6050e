// Cancels a chat whose model stalls after two words, and keeps those words.
import static pawl.Pawl.*;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import pawl.*;

@DefaultPolicy(timeout = "2m")
public class Chat extends Actor {
  static final CountDownLatch speaking = new CountDownLatch(1);
  boolean busy;

  public String send(String prompt) {
    ref(this).defer(Chat::ended);
    busy = true;
    return ref(this).target(Chat::think, prompt).tail();
  }

  public String think(String prompt) {
    return act("reply", String.class, key -> {
      speaking.countDown();
      try {
        Thread.sleep(3_600_000);
      } catch (InterruptedException stopped) {
        // keep the words so far
      }
      return "Once upon";
    });
  }

  public void ended(Answer<Void> end) { busy = false; }
  public String state() { return busy ? "busy" : "idle"; }

  public static void main(String[] args) throws InterruptedException {
    serve(Chat.class);
    var chat = ref(Chat.class, "ann");
    var turn = chat.target(Chat::send, "a story").within(Duration.ofMinutes(5)).start();
    speaking.await();
    chat.cancel("the user has pressed stop");
    System.out.println(String.join("\n", turn.result(), turn.status().status(), chat.call(Chat::state)));
  }
}
