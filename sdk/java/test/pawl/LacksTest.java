package pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A member counts as lost only if decoding ignores it. */
class LacksTest {
  sealed interface Payment permits Card, Cash {}

  record Card(String number) implements Payment {
    Card {
      Objects.requireNonNull(number);
    }
  }

  record Cash(int cents) implements Payment {}

  record Order(Set<Payment> payments, Map<String, Optional<Cash[]>> tips, Object anything) {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  static class Aliased {
    @JsonAlias("cents") public int amount = 5;
    public String id = UUID.randomUUID().toString();
  }

  record Priced(@JsonProperty("by_key") Map<String, Cash> byKey) {}

  static class Open {
    private final Map<String, Object> all = new HashMap<>();

    @JsonAnySetter
    void put(String name, Object value) { all.put(name, value); }

    @JsonAnyGetter
    Map<String, Object> all() { return all; }
  }

  /** Returns the paths of the lost members, with a question mark for each that may have been renamed. */
  static List<String> lost(Class<?> type, String recorded) {
    return Codec.of(type).lacks(new Json(recorded.replace('\'', '"')), path -> false).stream().map(lack -> lack.path() + (lack.isRenamed() ? "?" : "")).toList();
  }

  @Test
  void aValueThatIsReadInFullLosesNothing() {
    assertEquals(List.of(), lost(Order.class, "{'payments':[{'type':'Cash','cents':1},{'type':'Card','number':'4'}],'tips':{'a':null},'anything':{'a':1},'note':''}"));
    assertEquals(List.of(), lost(Aliased.class, "{'cents':5}"));
    assertEquals(List.of(), lost(Aliased.class, "{'amount':5}"));
    assertEquals(List.of(), lost(Open.class, "{'a':{'b':1}}"));
  }

  @Test
  void aLostMemberHasAPathWithoutIndexesAndKeys() {
    assertEquals(List.of("tips.currency"), lost(Order.class, "{'tips':{'a':[{'type':'Cash','cents':1,'currency':'JPY'}]}}"));
    assertEquals(List.of("payments.digits?"), lost(Order.class, "{'payments':[{'type':'Card','digits':'4'}]}"));
    assertEquals(List.of("note?"), lost(Aliased.class, "{'cents':500,'note':'hi'}"));
    assertEquals(List.of("by_key.currency"), lost(Priced.class, "{'by_key':{'a':{'cents':1,'currency':'JPY'}}}"));
  }
}
