import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** A test without the fixture is refused, and so is work that is sent inside a transaction. */
@Timeout(300)
class RefusedClientsTest {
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
  }

  @AfterEach
  void end() {
    Database.use(null);
    System.clearProperty("PAWL_TEST_REAL_ENGINE");
    close();
  }

  @Test
  void aTestOnARealEngineFailsUnlessItAsksForOne() {
    System.setProperty("PAWL_TEST_REAL_ENGINE", ""); // hides the variable of the suite that runs this test
    connect(new Options().engine("nowhere://shop:se@cret@localhost/shop?password=secret")); // no engine has this scheme
    String refusal = assertThrows(IllegalStateException.class, () -> serve(Till.class)).getMessage();
    assertTrue(refusal.matches("a test uses the engine nowhere://localhost/shop, .*io.github.pawl-go:pawl-test.*"), refusal);
    var inHandler = CompletableFuture.runAsync(() -> ref(Till.class, "a").call(Till::sum), code -> new Thread(code).start());
    assertEquals(refusal, assertThrows(CompletionException.class, inHandler::join).getCause().getMessage());
    System.setProperty("PAWL_TEST_REAL_ENGINE", "1");
    assertThrows(PawlError.class, () -> serve(Till.class));
  }

  @Test
  void aTemporaryDirectoryIsAllowed() {
    System.setProperty("PAWL_TEST_REAL_ENGINE", "");
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Till.class);
    assertEquals(0, ref(Till.class, "a").call(Till::sum));
  }

  @Test
  void workInATransactionFails() {
    connect(new Options().engine(data.toString()));
    serve(Till.class);
    Database.use(new TriesTest.OpenTransaction(Thread.currentThread()));
    String refusal = assertThrows(PawlError.class, () -> ref(Till.class, "a").start(Till::add, 1)).getMessage();
    assertTrue(refusal.matches("the start is inside a transaction.*after the commit.*Outbox.*"), refusal);
    assertThrows(PawlError.class, () -> ref(Till.class, "a").call(Till::add, 10));
    assertEquals(0, ref(Till.class, "a").call(Till::sum));
  }
}
