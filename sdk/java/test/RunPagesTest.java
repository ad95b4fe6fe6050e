import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Pages of runs on the real engine, which PAWL_BIN names. */
class RunPagesTest {
  record Basket(int items) {}

  static class EmptyBasket extends Exception {}

  static class Buy extends Workflow {
    public int run(Basket basket) throws EmptyBasket {
      if (basket.items() == 0) throw new EmptyBasket();
      return 2 * basket.items();
    }
  }

  @Name("Buy")
  static class Changed extends Workflow {
    public void run(List<String> basket) {}
  }

  static class Total extends Workflow {
    public int run() {
      return runs(Buy.class).status("done").page(null, Buy::run).runs().stream().mapToInt(Runs.Listed::result).sum();
    }
  }

  private static void buy(int items) throws EmptyBasket {
    withLabel("customer", "ann", () -> ref(Buy.class, "" + items).start(Buy::run, new Basket(items))).result();
  }

  @Test
  void pagesOfRuns(@TempDir Path dir) throws EmptyBasket {
    connect(new Options().engine("local:" + dir));
    try {
      serve(Buy.class, Total.class);
      assertThrows(EmptyBasket.class, () -> buy(0));
      buy(1);
      Instant beforeLast = Instant.now();
      buy(2);
      Runs hers = runs(Buy.class).label("customer", "ann").limit(2);
      var first = hers.page(null, Buy::run);
      assertEquals(List.of("2>4", "1>2"), first.runs().stream().map(r -> r.input().items() + ">" + r.result()).toList());
      var last = hers.page(first.next(), Buy::run);
      assertInstanceOf(EmptyBasket.class, last.runs().get(0).error());
      assertEquals(Map.of("customer", "ann"), last.runs().get(0).labels());
      assertNull(last.runs().get(0).unreadable());
      assertNull(last.next());
      assertEquals(6, ref(Total.class, "a").start(Total::run).result());
      assertEquals(6, runs(Total.class).page("", Total::run).runs().get(0).result());

      var unfit = runs(Changed.class).id("1").page(null, Changed::run).runs().get(0);
      assertNull(unfit.input());
      assertTrue(unfit.unreadable().contains("input"), unfit::unreadable);

      assertEquals(List.of("2"), hers.since(beforeLast).by("created").list().stream().map(Runs.Info::id).toList());
      assertEquals(List.of("1", "0"), hers.until(beforeLast).by("ended").page(null).runs().stream().map(Runs.Listed::id).toList());
      assertEquals("bad_payload", assertThrows(PawlError.class, () -> hers.page("next")).code());
    } finally {
      close();
    }
  }
}
