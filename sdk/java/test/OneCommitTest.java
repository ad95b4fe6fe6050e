import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The annotation ActionsOnly on the real engine, which PAWL_BIN names. */
class OneCommitTest {
  static class Plain extends Actor {
    public int run() {
      return 1;
    }
  }

  @ActionsOnly
  static class Quick extends Actor {
    public int run() {
      return 1;
    }
  }

  @Test
  void onlyTheDeclaredTypeBeginsEarly(@TempDir Path dir) throws IOException {
    connect(new Options().engine("local:" + dir.resolve("data") + "?trace=" + dir.resolve("trace")));
    try {
      serve(Plain.class, Quick.class);
      ref(Quick.class, "q").call(Quick::run);
      ref(Plain.class, "p").call(Plain::run);
    } finally {
      close();
    }
    var begins = Files.readAllLines(dir.resolve("trace")).stream().filter(e -> e.contains("\"kind\":\"begin\""));
    assertEquals(List.of(true, false), begins.map(e -> e.contains("\"at_once\":true")).toList());
  }
}
