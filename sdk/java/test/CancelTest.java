import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import pawl.*;

class CancelTest {
  static final Ref<Chat> CHAT = ref(Chat.class, "c");

  static class Chat extends Actor {
    String said = "";

    public String send(String prompt) {
      ref(this).defer(Chat::ended);
      return ref(this).target(Chat::think, prompt).tail();
    }

    public String think(String prompt) {
      if (prompt.equals("ask")) return ask("ok", String.class, null, null).await();
      return said += act("reply", String.class, key -> "reply ");
    }

    public void ended(Answer<Void> end) { said += end.error() == null ? "ended" : end.error().code(); }
    public String show() { return said; }
  }

  static Exploration chat() {
    return Exploration.of(Chat.class).failures(1);
  }

  @Test
  void aDeferredMethodRunsOnceWithACancelAndADeathAtEveryPoint() {
    Set<String> seen = new HashSet<>();
    chat().cancels(1).explore(() -> {
      try {
        CHAT.target(Chat::send, "hi").start().result();
      } catch (PawlError e) {
        assertEquals("canceled", e.code());
      }
      seen.add(CHAT.call(Chat::show));
    });
    seen.remove(""); // it had not begun
    assertEquals(Set.of("reply ended", "canceled"), seen);
  }

  @Test
  void aCancelByActorEndsTheWaitForAnAnswer() {
    chat().explore(() -> {
      var turn = CHAT.target(Chat::send, "ask").start();
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals("think", turn.status().method());
      CHAT.cancel("stopped");
      assertTrue(assertThrows(PawlError.class, turn::result).getMessage().contains("stopped"));
      assertEquals(List.of("canceled", "canceled"), List.of(turn.status().status(), CHAT.call(Chat::show)));
    });
  }

  @Test
  void soDoesADeadline() {
    chat().explore(() -> {
      Instant began = now();
      var turn = CHAT.target(Chat::send, "ask").within(Duration.ofMinutes(5)).start();
      assertTrue(assertThrows(PawlError.class, turn::result).getMessage().contains("deadline"));
      assertEquals(List.of(5L, "canceled"), List.of(Duration.between(began, now()).toMinutes(), CHAT.call(Chat::show))); // a restart takes a second
    });
  }
}
