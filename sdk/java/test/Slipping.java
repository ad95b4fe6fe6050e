import static pawl.Pawl.*;

import java.net.URI;
import java.net.http.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import pawl.*;

/** The workflows of SlipsTest. A line that ends with the name of a slip must be named, and no other line. */
class Slipping {
  static final Set<String> REGIONS = Set.of("north", "south");

  static void note(Object value) {
    actOn("note", (text, key) -> {}, value.toString());
  }

  static String stamp() {
    return Instant.now().toString(); // clock
  }

  interface Rates {
    String today() throws Exception;
  }

  static class RemoteRates implements Rates {
    public String today() throws Exception {
      var request = HttpRequest.newBuilder(URI.create("http://rates.invalid")).build();
      return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body(); // http
    }
  }

  /** No test starts it. */
  static class Careless extends Workflow {
    transient Rates rates = new RemoteRates();
    transient DataSource source;

    public void run(List<String> names) throws Exception {
      note(stamp());
      parallel(() -> note(new Date())); // clock
      // pawl:ignore
      note(System.currentTimeMillis()); // clock
      note(System.nanoTime()); // pawl:ignore only for its own line
      note(LocalDate.now()); // clock
      names.forEach(name -> note(Math.random())); // random
      note(new Random().nextInt()); // random
      noteValueOf(UUID::randomUUID); // uuid
      for (String region : REGIONS) note(region); // order
      var prices = Map.of("cup", 1, "pen", 2);
      prices.forEach((item, price) -> note(item + names)); // order
      note(String.join(",", prices.keySet())); // order
      note(Set.copyOf(names).stream().map(String::trim).toList()); // order
      Thread.sleep(1000); // timer
      new Thread(() -> {}).start(); // thread
      CompletableFuture.runAsync(() -> {}); // thread
      note(rates.today());
      source.getConnection().close(); // database
    }

    void noteValueOf(Supplier<Object> supplier) {
      note(supplier.get());
    }
  }

  static class Repeatable extends Workflow {
    public void run() {
      long began = System.nanoTime(); // pawl:ignore only for the log
      act("stamp", String.class, key -> stamp());
      step(() -> UUID.randomUUID().toString());
      note(now() + " " + uuid() + new Random(uuid().hashCode()).nextInt() + new Date(0));
      for (String region : new TreeSet<>(REGIONS)) note(REGIONS.contains(region));
      note(REGIONS.stream().map(String::trim).sorted().collect(Collectors.joining()));
      actOn("regions", (regions, key) -> {}, REGIONS);
      // pawl:ignore only for the log
      Logger.getLogger("shop").fine("took " + (System.nanoTime() - began));
    }

    void step(Callable<String> code) {
      act("step", String.class, key -> code.call());
    }
  }
}
