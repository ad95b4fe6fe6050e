import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The warnings for a test without the fixture, and for work that is sent inside a transaction. */
@Timeout(300)
class WarningsTest {
  static final Logger LOGGER = Logger.getLogger("pawl");
  final List<String> logged = new CopyOnWriteArrayList<>();
  @TempDir Path data;

  static class Till extends Actor {
    int sum;

    public void add(int cents) { sum += cents; }

    @ReadOnly
    public int sum() { return sum; }
  }

  @BeforeEach
  void begin() {
    close();
    LOGGER.setFilter(record -> logged.add(record.getMessage()));
  }

  @AfterEach
  void end() {
    LOGGER.setFilter(null);
    Database.use(null);
    close();
  }

  @Test
  void aTestThatHostsOnARealEngineGetsOneWarning() {
    connect(new Options().engine("nowhere://shop:se@cret@localhost/shop?password=secret")); // no engine has this scheme
    assertThrows(PawlError.class, () -> ref(Till.class, "a").call(Till::sum));
    assertEquals(List.of(), logged, "a client hosts nothing");
    for (int i = 0; i < 2; i++) assertThrows(PawlError.class, () -> serve(Till.class));
    assertEquals(1, logged.size(), logged::toString);
    assertTrue(logged.get(0).matches("a test hosts .* on the engine nowhere://localhost/shop, .*io.github.pawl-go:pawl-test.*"), logged::toString);
  }

  @Test
  void aTemporaryDirectoryGetsNoWarning() {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Till.class);
    assertEquals(List.of(), logged);
  }

  @Test
  void workInATransactionIsSentAndWarnsOnceForEachLine() {
    connect(new Options().engine(data.toString()));
    serve(Till.class);
    Database.use(new TriesTest.OpenTransaction(Thread.currentThread()));
    for (int i = 0; i < 2; i++) {
      ref(Till.class, "a").start(Till::add, 1).result();
      ref(Till.class, "a").call(Till::add, 10);
    }
    assertEquals(22, ref(Till.class, "a").call(Till::sum));
    assertLinesMatch(List.of("WarningsTest.java:\\d+: the start is sent inside a transaction.*after the commit.*Outbox.*", "WarningsTest.java:\\d+: the call is .*"), logged);
  }
}
