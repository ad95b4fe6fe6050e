import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.math.BigDecimal;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The package on the real engine, which PAWL_BIN names. */
class EngineTest {
  abstract static sealed class Refusal extends Exception {}

  static final class Full extends Refusal {
    final LocalDate until;
    final Thread notData = Thread.currentThread();

    Full(LocalDate until) { this.until = until; }
  }

  interface Script {
    Object run(Box box) throws Exception;
  }

  static final Map<String, Script> SCRIPTS = new ConcurrentHashMap<>();

  /** Runs code of the test as its method. */
  static class Box extends Actor {
    final List<Integer> items = new ArrayList<>();
    UUID token = UUID.randomUUID();
    PawlMap<Integer, BigDecimal> seats;

    public Object run(String name) throws Exception { return SCRIPTS.get(name).run(this); }
    public void refuse() throws Refusal { throw new Full(LocalDate.EPOCH); }
    public void forward() throws Refusal { box("far").tail(Box::refuse); }

    public int push(int item) {
      items.add(item);
      return items.size();
    }
  }

  static Ref<Box> box(String id) {
    return ref(Box.class, id);
  }

  static Target<Object, Exception> inside(String id, Script script) {
    String name = UUID.randomUUID().toString();
    SCRIPTS.put(name, script);
    return box(id).target(Box::run, name);
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process").runs(2));
    serve(Box.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aDrawnFirstValueSurvivesARestart() throws Exception {
    var token = inside("drawn", box -> box.token.toString());
    Object before = token.call();
    close();
    assertFalse(status().connected());
    serve(Box.class);
    assertEquals(before, token.call());
  }

  @Test
  void aMethodThatOutlastsCloseIsInterruptedAndRunsAgain() throws Exception {
    var begun = new CountDownLatch(1);
    var interrupted = new CountDownLatch(1);
    var job = inside("slow", box -> {
      int size = box.push(1);
      if (begun.getCount() == 0) return size;
      begun.countDown();
      assertThrows(InterruptedException.class, interrupted::await);
      interrupted.countDown();
      return "this does not count";
    }).start();
    begun.await();
    close(Duration.ofMillis(1));
    interrupted.await();
    serve(Box.class);
    assertEquals(1L, job.result());
  }

  @Test
  void aCheckedExceptionKeepsClassAndFields() {
    assertEquals(LocalDate.EPOCH, assertThrows(Full.class, () -> box("a").call(Box::forward)).until);
    var unexpected = assertThrows(PawlException.class, inside("a", box -> Files.size(Path.of("nowhere")))::call);
    assertEquals("", unexpected.code());
    assertTrue(unexpected.getCause().getMessage().contains("EngineTest.java"));
  }

  @Test
  void threadsAreVirtual() throws Exception {
    assertEquals(true, inside("a", box -> Thread.currentThread().isVirtual()).call());
  }

  @Test
  void threadsCallTogetherAndInOrder() {
    Supplier<List<Integer>> many = () -> Stream.generate(box("shared").target(Box::push, 1)::go).limit(20).toList().stream().map(Pending::result).toList();
    var parts = Stream.generate(() -> CompletableFuture.supplyAsync(many, work -> new Thread(work).start())).limit(8).toList();
    for (var part : parts) assertEquals(part.join().stream().sorted().toList(), part.join());
    assertEquals(IntStream.rangeClosed(1, 160).boxed().toList(), parts.stream().flatMap(part -> part.join().stream()).sorted().toList());
  }

  @Test
  void callsComeBackOnlyWhileTheMethodWaits() throws Exception {
    assertEquals(50L, inside("hub", box -> {
      var calls = new ArrayList<Pending<Object, Exception>>();
      for (int i = 1; i <= 50; i++) {
        calls.add(inside("spoke " + i, spoke -> box("hub").call(Box::push, 0)).go());
        Thread.sleep(1);
        assertEquals(List.of(), box.items);
      }
      for (var call : calls) call.result();
      return box.items.size();
    }).call());
  }

  @Test
  void aMapHasManyPages() throws Exception {
    var want = IntStream.range(0, 512).boxed().collect(Collectors.toMap(n -> n, BigDecimal::new));
    inside("map", box -> {
      want.forEach(box.seats::put);
      return null;
    }).call();
    assertEquals(List.of(true, false), inside("map", box -> {
      assertEquals(want, box.seats.entries().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
      return List.of(box.seats.containsKey(7), box.seats.containsKey(512));
    }).call());
  }

  @Test
  void labelsAndHooks() throws Exception {
    var seen = new CopyOnWriteArrayList<String>();
    try (var hook = around((op, proceed) -> {
      seen.add(op.id() + " " + label("path").orElse("/"));
      return withLabel("path", label("path").orElse("/") + op.kind().name().charAt(0), proceed::call);
    })) {
      inside("x", box -> box("y").tail(Box::push, act("a", Integer.class, String::length))).call();
    }
    assertEquals(List.of("x /", "x /C", "x /CM", "y /CM"), seen);
  }

  static class Db extends Actor {
    Socket pool;
  }

  static class Two extends Actor {
    public void f(int a, int b) {}
  }

  static class Twice extends Actor {
    public void f() {}
    public void f(int a) {}
  }

  class Inner extends Actor {}

  @Test
  void mistakesSayWhatToDo() {
    Map.<String, Executable>of(
        "Db.pool has the type java.net.Socket, which is not data. If the field is not state, make it transient", () -> serve(Db.class),
        "take a record", () -> serve(Two.class),
        "is overloaded", () -> serve(Twice.class),
        "static if it is nested", () -> serve(Inner.class),
        ".start(key)", () -> box("a").tell(Box::refuse),
        "continues after its tail call", inside("a", box -> box("b").tail(Box::push, 1) + box("b").call(Box::push, 1))::call,
        "declare its type instead of Object", inside("a", box -> box.token)::call
    ).forEach((says, code) -> {
      String message = assertThrows(PawlError.class, code, says).getMessage();
      assertTrue(message.contains(says), message);
    });
  }
}
