import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Large values on the real engine, which PAWL_BIN names. With PAWL_TEST_LARGEST they have 256 MiB, and more. */
class LargeValuesTest {
  static final int LIMIT = 256 << 20;
  static final boolean IS_LARGEST = System.getenv("PAWL_TEST_LARGEST") != null;
  static final AtomicInteger ACTS = new AtomicInteger();
  static final Semaphore WAITING = new Semaphore(0);
  static volatile int size;
  static volatile boolean isPhoto;

  @TempDir Path data;

  record Cargo(String text, byte[] photo) {
    static Cargo of(String letter) {
      int room = size - "{\"text\":\"\",\"photo\":\"\"}".length();
      if (letter.equals("n")) return new Cargo("on the next page", new byte[0]);
      if (isPhoto) return new Cargo("", letter.repeat(room / 4 * 3).getBytes());
      return new Cargo((letter.equals("r") ? "漢" : "abc") + "<\n" + letter.repeat(room - 6), new byte[0]); // a wide character doubles the memory
    }

    boolean has(String letter) {
      Cargo want = of(letter);
      return text.equals(want.text) && Arrays.equals(photo, want.photo);
    }
  }

  static Cargo make(String key) {
    ACTS.incrementAndGet();
    return Cargo.of("a");
  }

  static class Shelf extends Actor {
    Cargo value;
    PawlMap<String, Cargo> entries;

    public void keep(Cargo given) {
      value = given;
      for (String key : List.of("m", "n")) entries.put(key, Cargo.of(key));
    }

    public List<Boolean> check() {
      var found = new ArrayList<>(List.of(value.has("i"), entries.get("m").has("m")));
      for (var entry : entries) found.add(entry.getValue().has(entry.getKey()));
      return found;
    }

    public void grow() { value = Cargo.of("g"); }
    public boolean isEmpty() { return value == null; }
  }

  static class Child extends Workflow {
    public Cargo run(String letter) { return Cargo.of(letter); }
  }

  static class Carry extends Workflow {
    public Cargo run(Cargo given) {
      Cargo made = act("make", Cargo.class, LargeValuesTest::make);
      List<Result<Cargo>> children = all(List.of("c", "d").stream().map(letter -> ref(Child.class, id() + letter).delegate(letter, Child::run, letter)).toList());
      ref(Shelf.class, id()).call(Shelf::keep, given);
      act("wait", key -> WAITING.release());
      Cargo event = receive("go", Cargo.class);
      assertEquals(List.of(true, true, true, true, true), List.of(given.has("i"), made.has("a"), children.get(0).value().has("c"), children.get(1).value().has("d"), event.has("e")));
      return Cargo.of("r");
    }
  }

  static class Excess extends Workflow {
    public String run() {
      try {
        return act("make", Cargo.class, LargeValuesTest::make).text();
      } catch (PawlError e) {
        return "caught";
      }
    }
  }

  @BeforeEach
  void open() {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Shelf.class, Child.class, Carry.class, Excess.class);
  }

  @AfterEach
  void end() {
    close();
  }

  @Test
  void valuesPassEachWayAndARestart() throws InterruptedException {
    for (int bytes : IS_LARGEST ? List.of(LIMIT) : List.of(100 << 10, 6 << 20)) {
      size = bytes;
      passCargo(false);
      if (!IS_LARGEST) passCargo(true);
    }
  }

  private void passCargo(boolean asPhoto) throws InterruptedException {
    isPhoto = asPhoto;
    ACTS.set(0);
    WAITING.drainPermits();
    String id = size + " " + asPhoto;
    var started = ref(Carry.class, id).start(Carry::run, Cargo.of("i"));
    while (!WAITING.tryAcquire(1, TimeUnit.SECONDS)) assertFalse(List.of("parked", "failed").contains(started.status().status()), started.status().why());
    close();
    open();
    ref(Carry.class, id).offer("go", Cargo.of("e"), "once");
    assertTrue(ref(Carry.class, id).attach(Carry::run).result().has("r"), id);
    assertEquals(List.of(1, List.of(true, true, true, true)), List.of(ACTS.get(), ref(Shelf.class, id).call(Shelf::check)), id);
  }

  @Test
  void aValueAboveTheLimitIsRefusedAndTheResultOfAnActionParksItsRun() {
    Assumptions.assumeTrue(IS_LARGEST);
    size = LIMIT + 1;
    isPhoto = false;
    ACTS.set(0);
    var shelf = ref(Shelf.class, "full");
    refuses("too_large", "the argument", () -> shelf.call(Shelf::keep, Cargo.of("i")));
    refuses("too_large", "state \"value\"", () -> shelf.call(Shelf::grow));
    refuses("parked", "the result of the action make", () -> ref(Excess.class, "a").call(Excess::run));
    assertEquals(List.of(1, true), List.of(ACTS.get(), shelf.call(Shelf::isEmpty)));
  }

  private static void refuses(String code, String what, Executable deed) {
    var e = assertThrows(PawlError.class, deed);
    String refusal = what + " has " + size + " bytes, the limit is " + LIMIT + ": keep the data in a file or an object store and pass its name";
    assertTrue(e.code().equals(code) && e.getMessage().contains(refusal), e.code() + ": " + e.getMessage());
  }
}
