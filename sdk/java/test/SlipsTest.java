import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.ref;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pawl.Exploration;
import pawl.Workflow;

/** An exploration names the usual slips. The tests run in the folder sdk. */
class SlipsTest {
  static final Map<String, String> ADVICE = Map.of("clock", "Pawl.now()", "random", "Pawl.random()", "uuid", "Pawl.uuid()", "order", "TreeSet",
      "timer", "Workflow.sleep", "thread", "parallelMap", "http", "actOn(name, type", "database", "db.transactOn");

  @Test
  void eachSlipOfTheListIsNamedWithItsLineAndAdvice() throws IOException {
    String report = assertThrows(AssertionError.class, () -> Exploration.of(Slipping.Careless.class).explore(() -> {})).getMessage();
    List<String> source = Files.readAllLines(Path.of("java/test/Slipping.java"));
    for (String row : Files.readAllLines(Path.of("conform/slips.txt"))) {
      if (row.isBlank() || row.startsWith("#")) continue;
      String[] cells = row.split("\\s+");
      var marked = IntStream.rangeClosed(1, source.size()).filter(n -> source.get(n - 1).endsWith("// " + cells[0])).mapToObj(n -> "Slipping.java:" + n);
      var named = report.lines().filter(line -> line.contains(ADVICE.get(cells[0]))).map(line -> line.split(": ")[0]).toList();
      assertEquals(marked.toList(), named, report);
      assertEquals(cells[4], named.isEmpty() ? "not tried" : "named", row);
    }
  }

  static class Concurrent extends Workflow {
    public List<String> run(List<String> names) {
      ForkJoinPool.commonPool().schedule(() -> {}, 1, TimeUnit.SECONDS);
      Thread.startVirtualThread(() -> {});
      return names.stream().gather(Gatherers.mapConcurrent(2, String::trim)).toList();
    }
  }

  @Test
  void virtualThreadsAndTheTimersOfAPoolAreNamed() {
    String report = assertThrows(AssertionError.class, () -> Exploration.of(Concurrent.class).explore(() -> {})).getMessage();
    for (String slip : List.of("waits with ForkJoinPool.schedule", "thread with Thread.startVirtualThread", "thread with Gatherers.mapConcurrent")) {
      assertTrue(report.contains(slip), report);
    }
  }

  @Test
  void actionsAndSilencedLinesAreNotNamed() {
    Exploration.of(Slipping.Repeatable.class).failures(1).explore(() -> ref(Slipping.Repeatable.class, "1").call(Slipping.Repeatable::run));
  }
}
