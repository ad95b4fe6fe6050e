import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Methods that wait, and their mistakes, on the real engine. */
class RunningTest {
  interface Script {
    Object run(Case self) throws Exception;
  }

  static final Map<String, Script> SCRIPTS = new ConcurrentHashMap<>();

  /** Runs code of the test as its method. */
  static class Case extends Actor {
    final List<Integer> items = new ArrayList<>();

    public Object run(String name) throws Exception { return SCRIPTS.get(name).run(this); }
    public boolean push(int item) { return items.add(item); }

    @ReadOnly
    public List<Integer> peek() { return items; }

    public void handOff() {
      items.add(1);
      CompletableFuture.runAsync(() -> act("a", key -> items.add(2))).exceptionally(e -> null).join();
    }
  }

  static Ref<Case> of(String id) {
    return ref(Case.class, id);
  }

  static Target<Object, Exception> inside(String id, Script script) {
    String name = UUID.randomUUID().toString();
    SCRIPTS.put(name, script);
    return of(id).target(Case::run, name);
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process").runs(2));
    serve(Case.class);
  }

  @AfterAll
  static void end() {
    close(Duration.ofMillis(1));
  }

  @Test
  void actionsThatWaitForTheirNextTryStopNoOtherCall() throws Exception {
    for (int i = 0; i < 8; i++) inside("down " + i, self -> act("a", Void.class, key -> { throw new Retry("503", Duration.ofHours(1)); })).start();
    assertEquals(1L, inside("quiet", self -> 1).call());
    assertEquals(List.of(), of("down 0").call(Case::peek));
  }

  /** Returns what Pawl logs while code runs. */
  static String logged(Block<Exception> code) throws Exception {
    var said = new StringBuffer();
    var logger = Logger.getLogger("pawl");
    logger.setFilter(line -> said.append(line.getMessage()).isEmpty());
    try {
      code.run();
    } finally {
      logger.setFilter(null);
    }
    return said.toString();
  }

  static void failsAnExploration(String text, Block<?> scenario) {
    String report = assertThrows(AssertionError.class, () -> Exploration.of(Case.class).failures(0).explore(scenario)).getMessage();
    assertTrue(report.contains(text), report);
  }

  @Test
  void aMethodEndsAfterItsOpenCall() throws Exception {
    inside("open", self -> of("begun").target(Case::push, 1).go() == null).call();
    assertEquals(List.of(1), of("begun").call(Case::peek));
  }

  @Test
  void aSwallowedMisuseIsLoggedAndFailsAnExploration() throws Exception {
    String said = logged(() -> of("handing").call(Case::handOff));
    assertTrue(said.matches("act works only in a workflow or a method of an actor, on the thread .* inside one action \\(RunningTest.java:\\d+\\)"), said);
    assertEquals(List.of(1), of("handing").call(Case::peek));
    failsAnExploration("on the thread that Pawl runs it on", () -> of("handing").call(Case::handOff));
    said = logged(inside("nesting", self -> act("model", String.class, key -> assertThrows(PawlError.class, () -> act("tool", k -> {})).code()))::call);
    assertTrue(said.contains("act is used inside the action \"model\""), said);
  }

  @Test
  void anActionInAFutureFailsItsMethodWithoutRunning() {
    var charges = new java.util.concurrent.atomic.AtomicInteger();
    Script parallel = self -> CompletableFuture.supplyAsync(() -> act("charge", Integer.class, key -> charges.incrementAndGet())).join();
    var error = assertThrows(PawlError.class, inside("parallel", parallel)::call);
    assertEquals(List.of("not_in_method", 0), List.of(error.code(), charges.get()));
  }

  @Test
  void anActionThatChangesAFieldHoldsItsActor() {
    Script pushing = self -> act("a", Boolean.class, key -> self.push(1));
    var error = assertThrows(PawlError.class, inside("acting", pushing)::call);
    assertTrue(error.code().equals("outcome_unknown") && error.getMessage().contains("the action \"a\" changes Case.items"), error::toString);
    assertEquals(List.of(), of("acting").call(Case::peek));
    failsAnExploration("changes Case.items", inside("acting", self -> assertThrows(PawlError.class, () -> pushing.run(self)).code())::call);
  }

  @Test
  void aQuestionWithoutTimeExpiresAtOnce() {
    for (var within : List.of(Duration.ZERO, Duration.ofDays(-1))) {
      var asking = inside("late", self -> ask("ok", Boolean.class, null, within).await()).within(Duration.ofSeconds(30));
      assertEquals("expired", assertThrows(Expired.class, asking::call).code());
    }
  }

  @Test
  void theChangesOfAnotherThreadAreDropped() throws Exception {
    var kept = new CompletableFuture<Case>();
    inside("timer", kept::complete).call();
    kept.get().push(1);
    of("timer").call(Case::push, 2);
    assertEquals(List.of(2), of("timer").call(Case::peek));
  }

  @Test
  void aServerThatClosesBeforeOrInItsAnswerIsAnErrorOfTheNetwork() throws Exception {
    var answers = new ConcurrentLinkedQueue<String>();
    try (var server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
      new Thread(() -> {
        while (!server.isClosed()) {
          try (var socket = server.accept()) {
            socket.getInputStream().read(new byte[1 << 16]);
            socket.getOutputStream().write(answers.remove().getBytes());
          } catch (IOException e) {
            // The test has ended.
          }
        }
      }).start();
      var uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
      var http = HttpClient.newHttpClient();
      Action<String> stream = key -> new String(uri.toURL().openStream().readAllBytes());
      Action<String> client = key -> http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
      String head = "HTTP/1.1 200 OK\r\nConnection: close\r\n", counted = head + "Content-Length: 9\r\n\r\no", chunked = head + "Transfer-Encoding: chunked\r\n\r\n";
      for (var code : List.of(stream, client)) {
        for (String cut : List.of("", "HTTP/1.1", counted, chunked, chunked + "9\r\no")) {
          answers.clear();
          answers.addAll(List.of(cut, cut, head + "Content-Length: 2\r\n\r\nok")); // the clients repeat a request once themselves
          assertEquals("ok", inside("client", self -> act("get", String.class, code)).call(), cut);
        }
      }
    }
  }

  @Test
  void exploreEndsIfAnActionCallsFromAnotherThread() {
    var report = Exploration.of(Case.class).failures(1).explore(() -> assertEquals(true, inside("a", self ->
        act("a", Boolean.class, key -> CompletableFuture.supplyAsync(() -> of("b").call(Case::push, 1)).join())).call()));
    assertTrue(report.complete() && report.runs() > 5, report::toString);
  }
}
