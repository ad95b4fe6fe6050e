import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** This process replaces an old one, which drains while one of its actions is slow. */
@Timeout(300)
class DrainTest {
  /** The events of both processes. Each one opens the gate of its name. */
  static final List<String> EVENTS = new CopyOnWriteArrayList<>();
  static final Map<String, CountDownLatch> GATES = new ConcurrentHashMap<>();
  static volatile String where = "new";

  @TempDir Path data;
  final List<Process> processes = new ArrayList<>();

  /** The old process prints its events, and gets its gates opened by lines. */
  public static void main(String[] arguments) throws InterruptedException {
    where = "old";
    var opener = new Thread(() -> new BufferedReader(new InputStreamReader(System.in)).lines().forEach(name -> gate(name).countDown()));
    opener.setDaemon(true);
    opener.start();
    connect(new Options().engine(arguments[0]));
    serve(Meter.class, Order.class);
    note("ready");
    gate("close").await(); // after SIGTERM the JVM would discard the log
    close(Duration.ofMinutes(5));
  }

  static CountDownLatch gate(String name) {
    return GATES.computeIfAbsent(name, unused -> new CountDownLatch(1));
  }

  static void note(String event) {
    if (where.equals("old")) System.out.println(event);
    EVENTS.add(event);
    gate(event).countDown();
  }

  static void work(String name, String who, String until) {
    act(name, key -> {
      note(name + " of " + who + " on " + where);
      if (until != null) gate(until).await();
    });
  }

  static void steps(String who, String until) {
    work("first", who, until);
    work("second", who, null);
  }

  static String watched(String who, Runnable code) {
    try {
      code.run();
      return where;
    } catch (RuntimeException e) {
      note(who + " catches an error");
      throw e;
    }
  }

  /** Only the new process hosts it. */
  static class Desk extends Actor {
    public void hold(String until) {
      note("call of " + id());
      assertDoesNotThrow(() -> gate(until).await());
    }
  }

  static class Meter extends Actor {
    public String where() { return where; }
    public String step() { return watched(id(), () -> steps(id(), "step")); }
  }

  static class Order extends Workflow {
    public String run(String until) {
      Block<RuntimeException> call = () -> ref(Desk.class, id()).call(Desk::hold, until);
      return watched(id(), () -> {
        try {
          switch (id().split(" ")[0]) {
            case "calling" -> call.run();
            case "cleaning" -> cleanUp(call);
            case "branching" -> parallel(call, () -> steps(id(), "step"));
            default -> steps(id(), until);
          }
        } finally {
          cleanUp(() -> work("last", id(), null));
        }
      });
    }
  }

  Process spawn(String... command) throws Exception {
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    processes.add(process);
    return process;
  }

  @AfterEach
  void end() throws InterruptedException {
    close(Duration.ofMillis(1));
    for (var process : processes) process.destroyForcibly().waitFor();
  }

  static Invocation<String, RuntimeException> start(String who, String until) {
    return ref(Order.class, who).start(Order::run, until);
  }

  static void assertEndHere(List<Invocation<String, RuntimeException>> invocations) {
    for (var invocation : invocations) assertEquals("new", invocation.result());
  }

  @Test
  void aDrainHoldsUpOnlyTheSlowRunAndRepeatsNoAction() throws Exception {
    String engine = "unix:" + data.resolve("pawl.sock");
    var server = spawn(System.getenv("PAWL_BIN"), "serve", "--data", data.toString(), "--durability", "process", "--listen=");
    assertTrue(server.inputReader().lines().anyMatch(line -> line.contains("msg=serving")));
    var old = spawn(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), "DrainTest", engine);
    var toOld = new PrintStream(old.getOutputStream(), true);
    var reader = new Thread(() -> old.inputReader().lines().forEach(DrainTest::note));
    reader.start();
    gate("ready").await();
    close(Duration.ofMillis(1));
    connect(new Options().engine(engine));
    serve(Desk.class);
    var idle = ref(Meter.class, "idle");
    assertEquals("old", idle.call(Meter::where));

    var kinds = List.of("calling", "cleaning", "branching");
    var early = kinds.stream().map(kind -> start(kind + " early", "early")).toList();
    var late = kinds.stream().map(kind -> start(kind + " late", "late")).toList();
    var halted = List.of(start("run", "step"), ref(Meter.class, "method").start(Meter::step));
    var slow = start("slow", "slow");
    var calling = kinds.stream().flatMap(kind -> Stream.of(kind + " early", kind + " late")).toList();
    var stepping = List.of("slow", "run", "method", "branching early", "branching late");
    var expected = new ArrayList<>(List.of("ready"));
    stepping.forEach(who -> expected.add("first of " + who + " on old"));
    calling.forEach(who -> expected.add("call of " + who));
    for (String event : expected) gate(event).await();

    serve(Meter.class, Order.class);
    toOld.println("close");
    while (idle.call(Meter::where).equals("old")) Thread.sleep(10);
    toOld.println("step");
    assertEndHere(halted);
    gate("early").countDown();
    assertEndHere(early);
    toOld.println("slow");
    assertEquals(0, old.waitFor());
    reader.join();
    gate("late").countDown();
    assertEndHere(late);
    assertEndHere(List.of(slow));

    expected.add("method catches an error"); // as at each rest
    stepping.forEach(who -> expected.add("second of " + who + " on new"));
    Stream.concat(Stream.of("slow", "run"), calling.stream()).forEach(who -> expected.add("last of " + who + " on new"));
    assertEquals(expected.stream().sorted().toList(), EVENTS.stream().sorted().toList());
  }
}
