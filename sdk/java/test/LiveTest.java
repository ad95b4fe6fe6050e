import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Logs and their readers on the real engine, which PAWL_BIN names. */
class LiveTest {
  record Said(String text, Instant at) {}

  static final AtomicInteger TRIES = new AtomicInteger();
  static final Semaphore SEEN = new Semaphore(0);

  static class Talk extends Actor {
    @Was("said") PawlLog<Said> messages;

    @ReadOnly public long size() { return messages.size(); }
    public void keep(int n) { messages.trim(n); }

    public List<Said> add(int n) {
      for (int i = 0; i < n; i++) messages.append(new Said("", Instant.ofEpochSecond(i)));
      return messages.last(300);
    }

    public void halves() {
      act("reply", String.class, key -> {
        for (char half : "\ud83d\ude42!".toCharArray()) messages.preview(String.valueOf(half));
        SEEN.acquire();
        return "";
      });
    }

    public void answer(boolean slowly) {
      messages.append(new Said(act("reply", String.class, key -> {
        String text = "t" + TRIES.incrementAndGet();
        messages.preview(text);
        if (slowly) SEEN.acquire();
        if (slowly && text.equals("t1")) throw new ConnectException();
        return text;
      }), Instant.EPOCH));
    }
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Talk.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aPreviewMayEndInsideACharacter() {
    var talk = ref(Talk.class, "halves");
    talk.target(Talk::halves).start();
    var text = new StringBuilder();
    try (var updates = talk.follow("messages", Said.class, null)) {
      for (var it = updates.iterator(); text.indexOf("!") < 0; ) text.append(((Update.Preview<Said>) it.next()).text());
    }
    SEEN.release();
    talk.call(Talk::add, 0);
    assertEquals("\ud83d\ude42!", text.toString());
  }

  @Test
  void aLogKeepsItsValuesAndPositions() {
    var talk = ref(Talk.class, "values");
    var last = talk.call(Talk::add, 400);
    assertEquals(List.of(300, 100L, 399L), List.of(last.size(), last.get(0).at().getEpochSecond(), last.get(299).at().getEpochSecond()));
    String cursor;
    try (var feed = talk.follow("messages", Said.class, null)) {
      var first = feed.iterator().next();
      assertEquals(new Update.Entry<>(cursor = first.cursor(), 1, new Said("", Instant.EPOCH)), first);
    }
    talk.call(Talk::keep, 1);
    var feed = talk.follow("messages", Said.class, cursor);
    var body = new ByteArrayOutputStream() {
      @Override
      public void flush() {
        if (toString().contains("entry")) feed.close();
      }
    };
    feed.sse(body);
    assertTrue(body.toString().matches("retry: 1000\n\nid: \\S+\ndata: \\{\"kind\":\"gap\".*\n\nid: \\S+\ndata: .*\"position\":400,\"value\":\\{\"text\".*\n\n"), body.toString());
    assertEquals(List.of(), check(List.of(Talk.class)));
    assertThrows(PawlError.class, () -> talk.follow("message", Said.class, null));
  }

  @Test
  void theTextOfAFailedTryIsReset() {
    var talk = ref(Talk.class, "tries");
    var seen = new ArrayList<Object>();
    TRIES.set(0);
    try (var feed = talk.follow("messages", Said.class, null); var sizes = talk.watch(Talk::size)) {
      assertEquals(0, sizes.iterator().next());
      talk.target(Talk::answer, true).start();
      for (var u : feed) {
        if (u instanceof Update.Preview<Said> p && seen.add(p.tryNumber() + p.text())) SEEN.release();
        if (u instanceof Update.Entry<Said> e) seen.add(e.value().text());
        if (u instanceof Update.Reset<Said> r && seen.add(r.reason()) && r.reason().equals("ended")) break;
      }
      assertEquals(1, sizes.iterator().next());
    }
    assertEquals(List.of("1t1", "retry", "2t2", "t2", "ended"), seen);
  }

  @Test
  void aReaderEndsWithTheLogWheneverTheProcessDies() throws Exception {
    var talk = ref(Talk.class, "t");
    Exploration.of(Talk.class).failures(1).explore(() -> {
      talk.target(Talk::answer, false).start();
      talk.target(Talk::answer, false).start();
      var entries = new ArrayList<Said>();
      boolean shows = false;
      try (var feed = talk.follow("messages", Said.class, null)) {
        for (var u : feed) {
          assertFalse(shows && u instanceof Update.Preview, "the text of two tries");
          if (u instanceof Update.Entry<Said> e) entries.add(e.value());
          else shows = u instanceof Update.Preview;
          if (entries.size() == 2 && !shows) break;
        }
      }
      assertEquals(talk.call(Talk::add, 0), entries);
    });
  }
}
