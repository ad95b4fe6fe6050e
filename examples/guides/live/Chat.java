// Streams a reply as previews, follows the log, and watches a count.
import static pawl.Pawl.*;
import pawl.*;

@DefaultPolicy(timeout = "2m")
public class Chat extends Actor {
  PawlLog<String> messages;

  public void send(String prompt) {
    messages.append(act("reply", String.class, key -> {
      for (String word : prompt.toUpperCase().split(" ")) {
        messages.preview(word + " ");
        Thread.sleep(200);
      }
      return prompt.toUpperCase();
    }));
  }

  @ReadOnly public long count() { return messages.size(); }

  public static void main(String[] args) {
    serve(Chat.class);
    var chat = ref(Chat.class, "ann");
    chat.target(Chat::send, "one word at a time").start();
    try (var updates = chat.follow("messages", String.class, null); var counts = chat.watch(Chat::count)) {
      for (var update : updates) {
        if (update instanceof Update.Preview<String> preview) System.err.print(preview.text());
        if (!(update instanceof Update.Entry<String> entry)) continue;
        System.out.println(entry.position() + " " + entry.value());
        break;
      }
      System.out.println(counts.iterator().next());
    }
  }
}
