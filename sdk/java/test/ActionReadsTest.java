import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import pawl.*;

/** An action reads actors, indexes and logs, and changes nothing. */
class ActionReadsTest {
  static class Diary extends Actor {
    @Indexed int pages;
    PawlLog<String> lines;

    public void write(int count) {
      pages++;
      for (int n = 0; n < count; n++) lines.append("" + n);
    }

    @ReadOnly
    public int size() {
      return pages;
    }

    public String export(boolean inRun) {
      write(1);
      return inRun ? ref(Export.class, "1").call(Export::run) : act("export", String.class, key -> read());
    }
  }

  static class Export extends Workflow {
    public String run() {
      return act("export", String.class, key -> read());
    }
  }

  static class Meddle extends Workflow {
    public String run() {
      append("begun");
      return act("meddle", String.class, key -> Stream.<Runnable>of(() -> ANN.call(Diary::write, 1), () -> ANN.follow("lines", String.class, null))
          .map(change -> assertThrows(PawlError.class, change::run)).map(e -> e.code() + ": " + e.getMessage() + "\n").reduce("", String::concat));
    }
  }

  static final Ref<Diary> ANN = ref(Diary.class, "ann");

  static String read() {
    var entries = ANN.readLog("lines", String.class, 1).toList();
    return ANN.call(Diary::size) + " " + index(Diary.class, "pages", Integer.class).count() + " " + entries.size() + " " + entries.getLast();
  }

  @Test
  void anActionSeesOnlyCommittedStateAlsoAfterACrash() {
    for (boolean inRun : new boolean[] {false, true}) {
      Exploration.of(Diary.class, Export.class).failures(1).explore(() -> {
        ANN.call(Diary::write, 300);
        assertEquals("1 {1=1} 300 300=299", ANN.call(Diary::export, inRun));
      });
    }
  }

  @Test
  void anActionChangesNothing() {
    Exploration.of(Diary.class, Meddle.class).failures(0).explore(() -> {
      var run = ref(Meddle.class, "1");
      assertLinesMatch(List.of("read_only: .*write is called inside the action \"meddle\", and is not a read-only method.*", "read_only: .*with readLog.*"),
          run.call(Meddle::run).lines().toList());
      assertEquals(0, ANN.call(Diary::size));
      assertEquals(List.of(Map.entry(1L, "begun")), run.readLog(String.class, 1).toList());
    });
  }
}
