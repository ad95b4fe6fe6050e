import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** An actor that removes its state, on the real engine, which PAWL_BIN names. */
class ClearStateTest {
  static class Guestbook extends Actor {
    @Was("host") String owner = "nobody";
    PawlMap<String, Integer> visits;
    PawlLog<String> lines;

    /** Performs words, and describes the state that the method then sees. A word that is no command signs the book. */
    public String perform(String words) {
      for (String word : words.split(" ")) {
        switch (word) {
          case "" -> {}
          case "clear" -> clearState();
          case "fail" -> throw new Failure("no");
          case "act" -> actOn("clear", (String _, String _) -> clearState(), word, null, Declaration.READ_STEP);
          case "back" -> assertThrows(Failure.class, () -> ref(this).call(Guestbook::perform, "clear fail"));
          default -> {
            visits.put(owner = word, 1);
            lines.append(word);
          }
        }
      }
      return owner + " " + visits.entries().map(Map.Entry::getKey).toList() + " " + lines.last(10);
    }

    @ReadOnly public String peek(String words) { return perform(words); }
  }

  static class Session extends Actor {
    String secret = UUID.randomUUID().toString();

    public List<String> renew() {
      String old = secret;
      clearState();
      return List.of(old, secret);
    }
  }

  static class Sweeper extends Workflow {
    public void run() { clearState(); }
  }

  static String engine;

  @BeforeAll
  static void open(@TempDir Path data) {
    engine = "local:" + data;
    connect(new Options().engine(engine + "?durability=process"));
    serve(Guestbook.class, Session.class, Sweeper.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  static boolean isListed(String type, String id) throws Exception {
    var list = new ProcessBuilder(System.getenv("PAWL_BIN"), "actors", "ls", type, "--engine", engine).start();
    return new String(list.getInputStream().readAllBytes()).contains(id);
  }

  @Test
  void itIsAWriteOfItsMethod() throws Exception {
    var book = ref(Guestbook.class, "written");
    book.call(Guestbook::perform, "ann bo");
    assertThrows(Failure.class, () -> book.call(Guestbook::perform, "clear cy fail"));
    assertEquals("bo [ann, bo] [ann, bo]", book.call(Guestbook::perform, "back"));
    assertEquals("ed [ed] [ed]", book.call(Guestbook::perform, "di clear ed"));
    assertEquals("ed [ed] [ed]", book.call(Guestbook::peek, ""));
    assertTrue(isListed("Guestbook", "written"));
    assertEquals("nobody [] []", book.call(Guestbook::perform, "clear"));
    assertEquals("nobody [] []", book.call(Guestbook::perform, ""));
    assertEquals("nobody [] []", book.call(Guestbook::peek, ""));
    assertFalse(isListed("Guestbook", "written"));
  }

  @Test
  void aFirstValueIsMadeAgainAndIsNotRecorded() throws Exception {
    var secrets = ref(Session.class, "renewed").call(Session::renew);
    assertNotEquals(secrets.get(0), secrets.get(1));
    assertFalse(isListed("Session", "renewed"));
  }

  @Test
  void theFollowersOfAClearedLogGetAGap() {
    var book = ref(Guestbook.class, "followed");
    book.call(Guestbook::perform, "ann");
    try (var feed = book.follow("lines", String.class, null)) {
      var updates = feed.iterator();
      assertEquals("ann", ((Update.Entry<String>) updates.next()).value());
      book.call(Guestbook::perform, "clear");
      assertEquals(1, ((Update.Gap<String>) updates.next()).position());
      book.call(Guestbook::perform, "bo");
      var entry = updates.next();
      assertEquals(new Update.Entry<>(entry.cursor(), 1, "bo"), entry);
    }
  }

  @Test
  void onlyAMethodThatMayWriteClearsTheState() {
    var book = ref(Guestbook.class, "kept");
    book.call(Guestbook::perform, "ann");
    assertEquals("read_only", assertThrows(PawlError.class, () -> book.call(Guestbook::peek, "clear")).code());
    var inAction = assertThrows(PawlError.class, () -> book.call(Guestbook::perform, "act"));
    assertEquals("parked", inAction.code());
    assertTrue(inAction.getMessage().contains("clearState is used inside the action"), inAction.getMessage());
    var refusal = assertThrows(PawlError.class, () -> ref(Sweeper.class, "s").start(Sweeper::run).result());
    assertTrue(refusal.getMessage().contains("a workflow has no state"), refusal.getMessage());
    assertEquals("ann [ann] [ann]", book.call(Guestbook::perform, ""));
  }
}
