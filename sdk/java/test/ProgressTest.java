import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The progress of long actions, on the real engine. */
class ProgressTest {
  record Position(int page) {}

  /** Each try saves one page, and only the third one ends. */
  static int importPages(boolean commits, String key) {
    int page = savedProgress(Position.class).map(Position::page).orElse(0);
    if (page >= 2) return page;
    if (commits) commitProgress(new Position(page + 1));
    else saveProgress(new Position(page + 1));
    throw new Retry("busy", Duration.ofHours(1));
  }

  static class Copy extends Workflow {
    public int run(boolean commits) {
      return actOn("copy", Integer.class, ProgressTest::importPages, commits);
    }
  }

  static class Copier extends Actor {
    public int copy(boolean commits) {
      return actOn("copy", Integer.class, ProgressTest::importPages, commits);
    }

    public String stall() {
      return act("copy", String.class, key -> {
        if (savedProgress(Integer.class).isPresent()) return "repeated";
        saveProgress(1);
        Thread.sleep(Long.MAX_VALUE);
        return "late";
      }, null, new Backoff().first(Duration.ofMillis(1)).progressTimeout(Duration.ofMillis(200)));
    }
  }

  @Test
  void theNextTryBeginsWithTheSavedValue() {
    for (boolean commits : new boolean[] {false, true}) {
      Exploration.of(Copy.class).failures(1).explore(() -> assertEquals(2, ref(Copy.class, "a").call(Copy::run, commits)));
      Exploration.of(Copier.class).failures(1).explore(() -> assertEquals(2, ref(Copier.class, "a").call(Copier::copy, commits)));
    }
  }

  static final List<String> SEEN = new CopyOnWriteArrayList<>();

  static class Stop extends UndoFunction<Void, Void> {
    public void run(Void input, String key, Void result) {
      SEEN.add(undoneProgress(Position.class).map(Position::page).orElse(0) + " " + savedProgress(Position.class).isPresent());
    }
  }

  static class Render extends Workflow {
    public void run() {
      for (int page : new int[] {9, 3}) {
        act("render" + page, String.class, key -> {
          commitProgress(new Position(page));
          if (page == 3) throw new Failure("no quota");
          return "done";
        }, undo(Stop.class));
      }
    }
  }

  @Test
  void anUndoReadsTheProgressOfItsActionAndHasItsOwn() {
    Exploration.of(Render.class, Stop.class).failures(0).explore(() -> {
      SEEN.clear();
      assertTrue(outcomeUnknown(assertThrows(RuntimeException.class, () -> ref(Render.class, "a").call(Render::run))));
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals(List.of("3 false", "0 false"), SEEN);
    });
  }

  @Test
  void anOperatorSeesTheProgress() {
    Exploration.of(Copy.class).failures(0).explore(() -> {
      ref(Copy.class, "a").start(Copy::run, true);
      Exploration.advance(Duration.ofMinutes(1));
      assertEquals("{copy={page=1}}", runs(Copy.class).progress("a").toString());
      Exploration.advance(Duration.ofDays(1));
      assertEquals(Map.of(), runs(Copy.class).progress("a"));
    });
  }

  @Test
  void aTryThatSavesNoProgressIsEndedAndRepeated(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    try {
      serve(Copier.class);
      assertEquals("repeated", ref(Copier.class, "a").call(Copier::stall));
    } finally {
      close();
    }
  }
}
