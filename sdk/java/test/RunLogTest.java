import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The log of a run on the real engine, which PAWL_BIN names. */
class RunLogTest {
  record Line(String text) {}

  static final BlockingQueue<Boolean> FAILS = new LinkedBlockingQueue<>();

  static class Report extends Workflow {
    public void run(String topic) {
      append(new Line(topic));
      String draft = act("write", String.class, key -> {
        preview("dr");
        append(new Line("of the action"));
        if (topic.equals("slow") && FAILS.take()) throw new ConnectException();
        return "draft";
      });
      sleep("rest", Duration.ofMillis(10));
      append(new Line(draft));
    }
  }

  static class Misplaced extends Actor {
    public void note() { append("x"); }
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Report.class, Misplaced.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aReaderGetsPreviewsAndEachEntryOnceUntilTheEnd() {
    var run = ref(Report.class, "slow");
    run.target(Report::run, "slow").start();
    var got = new ArrayList<String>();
    for (var update : run.follow(Line.class, null)) {
      got.add(switch (update) {
        case Update.Entry<Line> e -> "entry " + e.value().text();
        case Update.Preview<Line> p -> "preview " + p.text() + " " + FAILS.add(p.tryNumber() == 1);
        case Update.Reset<Line> r -> "reset " + r.reason();
        case Update.Gap<Line> _ -> "gap";
      });
    }
    assertEquals(List.of("entry slow", "preview dr true", "reset retry", "preview dr true"), got.subList(0, 4));
    assertEquals(List.of("entry draft", "entry of the action", "reset ended"), got.stream().skip(4).sorted().toList());
  }

  @Test
  void eventsEndWithTheRun() {
    var run = ref(Report.class, "sse");
    run.call(Report::run, "sse");
    var body = new ByteArrayOutputStream();
    run.follow(Line.class, null).sse(body);
    var kinds = Pattern.compile("\"kind\":\"(\\w+)\"").matcher(body.toString()).results().map(match -> match.group(1));
    assertEquals(List.of("entry", "entry", "entry", "end"), kinds.toList());
  }

  @Test
  void mistakesSayWhatToDo() {
    assertEquals("not_found", assertThrows(PawlError.class, () -> ref(Report.class, "none").follow(Line.class, null).iterator().hasNext()).code());
    assertTrue(assertThrows(PawlError.class, () -> ref(Misplaced.class, "m").call(Misplaced::note)).getMessage().contains("PawlLog"));
    assertThrows(PawlError.class, () -> ref(Misplaced.class, "m").follow(Line.class, null));
  }
}
