package pawl;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CodecTest {
  enum Colour { RED, BLUE {} }

  sealed interface Payment {}
  record Cash() implements Payment {}
  @Name("card") record Card(UUID token) implements Payment {}

  record Box<T>(T[] all, Optional<T> best) {}
  record Snake<T>(@JsonProperty("first_name") T firstName) {}
  record Trees(tools.jackson.databind.JsonNode three, com.fasterxml.jackson.databind.JsonNode two) {}

  static class Node<T> {
    T value;
    List<Node<T>> below = new ArrayList<>();
  }

  static class Root extends Node<Colour> {
    int added = 7;
  }

  record All(int n, double d, BigInteger big, SortedMap<Integer, BigDecimal> prices, Set<Payment> payments, Box<LocalDate> days,
      Duration took, OffsetDateTime at, Root root, Object any) {
    All {
      if (n < 0) throw new IllegalArgumentException("n is negative");
    }
  }

  record WithJackson(Snake<Colour> snake, Trees trees) {}

  static final String ALL = """
      {"n":1,"d":1.5E300,"big":1180591620717411303424,"prices":{"2":"0.10","10":"3"},\
      "payments":[{"type":"Cash"},{"type":"card","token":"00000000-0000-0000-0000-000000000001"}],\
      "days":{"all":["2026-01-02"],"best":null},"took":-1.500000000,"at":"2026-01-02T03:04:00+01:00",\
      "root":{"value":"BLUE","below":[{"value":"RED","below":[]}],"added":1},"any":[-9223372036854775808,0.1,"\\ud800\\n😀"]}""";

  static <T> T read(Class<T> type, String text) {
    return Codec.of(type).read("x", new Json(text));
  }

  static String write(Object value) {
    return Codec.loose("x", value).text();
  }

  @Test
  void valuesComeBackAsTheyWere() {
    All all = read(All.class, ALL);
    assertEquals(ALL, write(all));
    assertEquals(List.of(Colour.RED, 2, Optional.empty()), List.of(all.root.below.get(0).value, all.days.all[0].getDayOfMonth(), all.days.best));
    assertEquals(7, read(Root.class, "{\"gone\":1}").added);
  }

  @Test
  void jacksonConvertsItsClasses() {
    String text = "{\"snake\":{\"first_name\":\"RED\"},\"trees\":{\"three\":[3],\"two\":{\"a\":2}}}";
    var value = read(WithJackson.class, text);
    assertEquals(Colour.RED, value.snake.firstName);
    assertEquals(text, write(value));
  }

  @Test
  void badValuesAreRefusedWithTheirPath() {
    Map.of(
        "{'n':2147483648}", "x.n is not a valid int",
        "{'n':1.5}", "x.n is not a valid int",
        "{'n':null}", "x.n is null",
        "{'n':-1}", "n is negative",
        "{'d':1e400}", "x.d is Infinity",
        "{'big':1e999999999}", "usual size",
        "{'payments':[{'type':'gold'}]}", "x.payments[0].type is \"gold\", not one of [",
        "[".repeat(9000) + "]".repeat(9000), "more than 200 levels"
    ).forEach((text, says) -> refused(says, () -> {
      Json input = Message.parse("{\"input\":" + text.replace('\'', '"') + "}").get("input");
      read(All.class, input.text());
    }));
    var root = new Root();
    root.below.add(new Root());
    refused("x.below[0] is a pawl.CodecTest$Root, and would come back", () -> write(root));
    var ring = new Node<>();
    ring.below.add(ring);
    refused("contains itself", () -> write(ring));
  }

  static void refused(String says, Runnable code) {
    String message = assertThrows(PawlError.class, code::run, says).getMessage();
    assertTrue(message.contains(says), message);
  }

  /** A damaged line is refused, or has a value that survives another round. */
  @Test
  void fuzz() {
    long seed = Long.getLong("seed", 1);
    var random = new Random(seed);
    for (int round = 0; round < Integer.getInteger("rounds", 5000); round++) {
      var line = new StringBuilder("{\"input\":" + ALL + "}");
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        int at = random.nextInt(line.length()), from = random.nextInt(ALL.length() - 4);
        line.replace(at, at + random.nextInt(4), ALL.substring(from, from + random.nextInt(4)));
      }
      All value;
      try {
        value = Codec.of(All.class).read("x", Message.parse(line.toString()).get("input"));
      } catch (Mismatch | PawlError refused) {
        continue;
      }
      assertEquals(write(value), write(read(All.class, write(value))), "seed " + seed + ": " + line);
    }
  }

  @Test
  void theTextForLogsLacksTheValue() {
    String path = "the result of the action \"quote\"";
    for (var type : List.of(Integer.class, LocalDate.class, java.time.DayOfWeek.class, java.time.ZoneId.class, java.net.URI.class, UUID.class)) {
      String text = Mismatch.withoutValues(assertThrows(PawlError.class, () -> Codec.of(type).read(path, new Json("\"ann, not bob\""))).getMessage());
      assertTrue(text.startsWith(path + " is ") && !text.contains("ann") && !text.contains("bob"), text);
    }
  }

  /** Lombok's @Value makes such a class. */
  static final class Immutable {
    final String street;

    Immutable(String street) { this.street = street; }
  }

  @Test
  void aTypeThatIsNotDataGetsAdvice() {
    String ofClass = assertThrows(PawlError.class, () -> Codec.of(Immutable.class)).getMessage();
    assertTrue(ofClass.contains("a constructor without parameters") && ofClass.contains("add @NoArgsConstructor(force = true) and @AllArgsConstructor"), ofClass);
    String ofJdk = assertThrows(PawlError.class, () -> Codec.of(java.io.InputStream.class)).getMessage();
    assertTrue(ofJdk.endsWith("which is not data"), ofJdk);
  }
}
