package pawl;

import static org.junit.jupiter.api.Assertions.*;
import static pawl.CodecTest.refused;
import static pawl.Pawl.*;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/** Each value comes back equal or is refused, on the real engine, which PAWL_BIN names. */
class ValuesTest {
  enum Colour { RED, BLUE {} }

  record Value(ZonedDateTime at, YearMonth month, Period period, Currency currency, Locale locale, EnumSet<Colour> colours,
      EnumMap<Colour, Double> weights, float part, Object any) {}

  static class Seat {
    int n;
  }

  static class User {
    @JsonProperty String name = "";
    int logins;
    @JsonIgnore String token;
    @JsonProperty OffsetDateTime seen;
  }

  record Cart(@JsonProperty("all") List<String> items) {
    public boolean isEmpty() { return items.isEmpty(); }
  }

  static class Session {
    @JsonProperty String user;
    @JsonIgnore UUID nonce = UUID.randomUUID();
  }

  sealed interface Payment {}
  record Cash(int cents) implements Payment {}
  record Decision(boolean ok, Colour colour, Map<Integer, Payment> payments, Decision former) {}

  sealed interface Outcome<T> {}
  sealed interface Good<G> extends Outcome<G> {}
  record Done<V>(V value) implements Good<V> {}
  record Refused<V>(String reason) implements Outcome<V> {}

  record Gross(long cents) {
    Gross { cents = cents * 120 / 100; }
  }

  record Tidy(String name, List<Seat> seats) {
    Tidy {
      name = name.strip();
      seats = List.copyOf(seats);
    }
  }

  static final List<Function<Store, Object>> SCRIPTS = new CopyOnWriteArrayList<>();
  static volatile Object result;
  static String socket;

  /** Runs code of the test as its method. */
  static class Store extends Actor {
    Value value;
    List<Value> heard = new ArrayList<>();
    Map<String, Object> any;
    NavigableMap<Integer, String> sorted;
    Seat seat;
    Seat spare;
    List<Seat> row;
    Gross gross;
    Outcome<Cash> outcome;
    User user;
    Cart cart;
    Session session;
    PawlMap<String, Value> values;
    PawlMap<Integer, Seat> seats;

    public void run(int index) { result = SCRIPTS.get(index).apply(this); }
    public Value echo(Value v) { return v; }
    public void hear(Value v) { heard.add(v); }
    public void keep(Object v) { any = Map.of("v", v); }
  }

  static Object inside(String id, Function<Store, Object> script) {
    SCRIPTS.add(script);
    ref(Store.class, id).call(Store::run, SCRIPTS.size() - 1);
    return result;
  }

  static String cli(String... args) throws Exception {
    var command = Stream.of(List.of(System.getenv("PAWL_BIN")), List.of(args), List.of("--engine", socket)).flatMap(List::stream).toList();
    return new String(new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream().readAllBytes());
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    socket = "unix:" + data.resolve("pawl.sock");
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Store.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  static void restart() {
    close();
    serve(Store.class);
  }

  @SafeVarargs
  static <T> T pick(Random r, T... choices) {
    return choices[r.nextInt(choices.length)];
  }

  static Object plain(Random r, int depth) {
    if (depth > 0 && r.nextBoolean()) return pick(r, List.of(plain(r, depth - 1), plain(r, depth - 1)), Map.of("a", plain(r, depth - 1), "2", plain(r, depth - 1)));
    return ValuesTest.<Object>pick(r, (long) r.nextInt(), -0.0, 12345678.0, r.nextGaussian(), BigInteger.TEN.pow(19 + r.nextInt(30)), "é😀\ud800", true);
  }

  static Value generate(Random r) {
    var zone = ZoneId.of(pick(r, "Europe/Vienna", "America/St_Johns", "UTC", "Z", "-03:00"));
    var at = Instant.ofEpochSecond(pick(r, 1792891800L, 1792888200L, (long) r.nextInt()), r.nextInt(2)).atZone(zone); // Vienna has 2:30 twice
    return new Value(at, YearMonth.of(r.nextInt(20000) - 100, 2), Period.of(r.nextInt(3), -r.nextInt(30), 1), Currency.getInstance(pick(r, "EUR", "JPY")),
        pick(r, Locale.ROOT, Locale.CANADA_FRENCH), pick(r, EnumSet.noneOf(Colour.class), EnumSet.allOf(Colour.class)),
        new EnumMap<>(Map.of(Colour.BLUE, pick(r, -0.0, Double.MIN_VALUE, r.nextDouble()))), pick(r, -0f, Float.MAX_VALUE, r.nextFloat()), plain(r, 3));
  }

  @Test
  void generatedValuesComeBackEqualWhereverTheyTravel() {
    long seed = Long.getLong("seed", 1);
    var random = new Random(seed);
    var values = Stream.generate(() -> generate(random)).limit(60).toList();
    var topic = new Topic<Value>("values");
    topic.subscribe(ref(Store.class, "hearer"), Store::hear);
    for (int i = 0; i < values.size(); i++) {
      Value v = values.get(i);
      assertEquals(v, ref(Store.class, "v").call(Store::echo, v), "seed " + seed);
      topic.publish(v);
      assertEquals(List.of(v, v), inside("v" + i, s -> {
        s.values.put("k", s.value = v);
        var question = ask("q", Value.class, v, null);
        act("answer", key -> answer(question.id(), v));
        return List.of(act("a", Value.class, key -> v), question.await());
      }), "seed " + seed);
    }
    restart();
    for (int i = 0; i < values.size(); i++) {
      assertEquals(Collections.nCopies(3, values.get(i)), inside("v" + i, s -> List.of(s.value, s.values.get("k"), s.values.iterator().next().getValue())), "seed " + seed);
    }
    while (!inside("hearer", s -> s.heard.size()).equals(values.size())) continue;
    assertEquals(values, inside("hearer", s -> s.heard), "seed " + seed);
  }

  @Test
  void integersInAFieldKeepTheirClasses() {
    Map<String, Object> any = Map.of("a", List.of(1, 1L, BigInteger.ONE), "b", 2);
    inside("integers", s -> s.any = any);
    restart();
    assertEquals(any, inside("integers", s -> s.any));
  }

  @Test
  void jacksonKeepsAValueOrIsRefused() {
    var user = new User();
    user.seen = OffsetDateTime.parse("2026-01-02T09:00+01:00");
    inside("jackson", s -> List.of(s.user = user, s.cart = new Cart(List.of("a"))));
    restart();
    assertEquals(List.of(user.seen, List.of("a")), inside("jackson", s -> List.of(s.user.seen, s.cart.items)));
    refused("Store.user.logins would come back as 0", () -> inside("jackson", s -> s.user.logins = 7));
    refused("Store.user.token would come back as null", () -> inside("jackson", s -> s.user.token = "t"));
    refused("Store.sorted has an order", () -> inside("jackson", s -> s.sorted = new TreeMap<>(Map.of(1, "a")).descendingMap()));
  }

  @Test
  void stateOfTheRelease7d67aabIsRead() throws Exception {
    cli("state", "set", "Store/old", "any", "{\"n\":5}");
    cli("state", "set", "Store/old", "cart", "{\"all\":[\"a\"],\"empty\":false}");
    cli("state", "set", "Store/old", "session", "{\"user\":\"ann\"}"); // a write of it would be refused
    cli("state", "set", "Store/old", "seats", "10", "{\"n\":1}");
    assertEquals(List.of(5L, List.of("a"), "ann", 1), inside("old", s -> List.of(s.any.get("n"), s.cart.items, s.session.user, s.seats.get(10).n)));
  }

  @Test
  void deepNestingAndHugeNumbersFailTheirOwnCallOnly() throws Exception {
    for (String input : List.of("[".repeat(1000) + "]".repeat(1000), "9".repeat(4301), "1e999")) {
      String says = cli("call", "Store/huge", "keep", input);
      assertTrue(says.matches("(?s).*input.*(200 levels|can hold|finite).*"), says);
    }
    refused("Store.any.v is -Infinity", () -> inside("huge", s -> s.any = Map.of("v", Double.NEGATIVE_INFINITY)));
    assertNull(inside("huge", s -> s.any));
  }

  @Test
  void integerKeysIterateAsNumbersAndChangedCopiesAreRefused() {
    var keys = IntStream.range(-300, 3000).boxed().toList();
    inside("map", s -> keys.stream().peek(n -> s.seats.put(n, new Seat())).toList());
    assertEquals(keys, inside("map", s -> s.seats.entries().map(Map.Entry::getKey).toList()));
    List<Function<Store, Object>> changes = List.of(s -> s.seats.get(1).n = 5, s -> s.seats.entries().map(e -> e.getValue().n = 5).toList());
    for (var change : changes) {
      String message = assertThrows(PawlError.class, () -> inside("map", change)).getMessage();
      assertTrue(message.matches("seats\\[-?\\d+] is a copy.*"), message);
    }
    assertEquals(0, inside("map", s -> s.seats.get(1).n));
    assertEquals(5, inside("map", s -> {
      Seat seat = s.seats.get(1);
      seat.n = 5;
      s.seats.put(2, seat);
      return s.seats.get(2).n;
    }));
  }

  @Test
  void serveLogsWhatItDoesNotUnderstand() throws Exception {
    cli("state", "set", "Store/renamed", "seat", "{\"number\":7}");
    cli("state", "set", "Store/renamed", "sum", "7");
    var said = new StringBuffer();
    var logger = Logger.getLogger("pawl");
    logger.setFilter(line -> said.append(line.getMessage()).isEmpty());
    restart();
    for (var thread : Thread.getAllStackTraces().keySet()) if (thread.getName().equals("pawl check")) thread.join();
    logger.setFilter(null);
    for (String says : List.of("Store.sum is gone", "seat.number would be lost")) assertTrue(said.indexOf(says) >= 0, said::toString);
  }

  @Test
  void aRecordThatItsConstructorWouldChangeIsRefused() throws Exception {
    refused("Store.gross.cents would come back as 1440", () -> inside("gross", s -> s.gross = new Gross(1000)));
    assertEquals("a", inside("gross", s -> act("a", Tidy.class, key -> new Tidy(" a ", List.of(new Seat()))).name));
    cli("state", "set", "Store/taxed", "gross", "{\"cents\":1200}");
    assertEquals("parked", assertThrows(PawlError.class, () -> inside("taxed", s -> s.gross)).code());
  }

  @Test
  void genericTypesKeepTheirArguments() {
    var done = new Done<>(new Cash(5));
    assertEquals(List.of(List.of(new Cash(1)), done), inside("generic", s -> {
      s.outcome = done;
      var question = ask("q", new TypeOf<Outcome<Cash>>() {}, null, null);
      act("answer", key -> {
        assertThrows(PawlError.class, () -> answer(question.id(), Map.of("type", "Done", "value", 5)));
        answer(question.id(), Map.of("type", "Done", "value", new Cash(5)));
      });
      return List.of(act("a", new TypeOf<List<Cash>>() {}, key -> List.of(new Cash(1))), question.await());
    }));
    restart();
    assertEquals(done, inside("generic", s -> s.outcome));
  }

  @Test
  void anAnswerThatAConstructorRefusesLeavesTheQuestionOpen() {
    record Discount(int percent) {
      Discount {
        if (percent < 0) throw new IllegalArgumentException("it is negative");
      }
    }
    assertEquals(new Discount(5), inside("discount", s -> {
      var question = ask("discount", Discount.class, null, null);
      act("answer", key -> {
        refused("it is negative", () -> answer(question.id(), Map.of("percent", -5)));
        answer(question.id(), Map.of("percent", 5));
      });
      return question.await();
    }));
  }

  @Test
  void anAnswerMayLeaveMembersOut() {
    record Approval(boolean ok, int amount, String note) {}
    assertEquals(new Approval(true, 0, null), inside("short", s -> {
      var question = ask("approval", Approval.class, null, null);
      act("answer", key -> answer(question.id(), Map.of("ok", true)));
      return question.await();
    }));
  }

  @Test
  void anAnswerMustFitTheDeclaredType() {
    assertEquals(new Decision(true, null, Map.of(1, new Cash(5)), new Decision(false, null, null, null)), inside("ask", s -> {
      var question = ask("approval", Decision.class, null, null);
      act("answer", key -> {
        for (Object wrong : List.of("yes", Map.of(), Map.of("ok", 1), Map.of("ok", true, "colour", "GOLD"), Map.of("ok", true, "payments", Map.of(1, Map.of("cents", 5))))) {
          assertEquals("bad_payload", assertThrows(PawlError.class, () -> answer(question.id(), wrong)).code());
        }
        answer(question.id(), Map.of("ok", true, "payments", Map.of(1, new Cash(5)), "former", Map.of("ok", false), "webhook", 1));
      });
      return question.await();
    }));
  }
}
