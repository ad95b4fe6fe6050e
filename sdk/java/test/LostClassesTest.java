import static org.junit.jupiter.api.Assertions.assertEquals;
import static pawl.Pawl.*;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pawl.*;

/** A release renames a class that a run has recorded with the error of an action. No other handler may get that error. */
@Timeout(300)
public class LostClassesTest {
  private static final String ORDER = """
      import static pawl.Pawl.*;
      import pawl.*;

      public class Order extends LostClassesTest.Flow {
        static class Declined extends RuntimeException {}

        static class SoldOut extends Failure {
          SoldOut() { super("no"); }
        }

        public void run() {
          try {
            act("charge", String.class, key -> { throw %s; }, null, new Backoff().attempts(1).on(Declined.class), Declaration.READ_STEP);
          } catch (RuntimeException e) {
            receive("go", Boolean.class);
          }
        }
      }
      """;

  public abstract static class Flow extends Workflow {
    public abstract void run();
  }

  @TempDir Path dir;

  @AfterEach
  void reset() {
    close(Duration.ofMillis(1));
  }

  Class<? extends Flow> compile(String name, String source) throws IOException, ClassNotFoundException {
    Path folder = Files.createDirectory(dir.resolve(name));
    Path file = Files.writeString(folder.resolve("Order.java"), source);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()));
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}).loadClass("Order").asSubclass(Flow.class);
  }

  void deploy(String version, Class<? extends Flow> code) {
    reset();
    connect(new Options().engine("local:" + dir.resolve("data") + "?durability=process").version(version));
    serve(code);
  }

  String settled(Class<? extends Flow> code, String... statuses) throws InterruptedException {
    for (;; Thread.sleep(10)) {
      String status = runs(code).list().get(0).status();
      if (List.of(statuses).contains(status)) return status;
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      SoldOut  | new SoldOut()
      Declined | (Failure) new Failure("no").initCause(new Declined())
      Declined | new Declined()
      """)
  void aLostClassParksTheRun(String lost, String thrown) throws Exception {
    var first = compile("first", ORDER.formatted(thrown));
    var second = compile("second", ORDER.formatted(thrown).replace(lost, "Renamed"));
    deploy("v1", first);
    ref(first, "1").start(Flow::run);
    assertEquals("waiting", settled(first, "waiting", "parked"));
    deploy("v2", second);
    ref(second, "1").offer("go", true, "go");
    assertEquals("parked", settled(second, "done", "parked"));
    deploy("v3", first);
    settled(first, "done");
  }
}
