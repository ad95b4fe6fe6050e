import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Releases meet stored values whose fields they lack, or have renamed. */
@Timeout(300)
class StoredFieldsTest {
  @TempDir Path data;

  /** Has a value of one release's type in each kind of field. */
  abstract static class Holder<T> extends Actor {
    T value;
    PawlMap<String, T> entries;
    PawlLog<T> log;

    void put(T next) {
      entries.get("k");
      value = next;
      entries.put("k", next);
      log.append(next);
    }

    String shown() {
      return List.of(value, entries.get("k"), log.last(1).get(0)).toString();
    }
  }

  record SecretMessage(String text, String secret) {}

  record MeteredUsage(int calls, int size) {}

  record Newer(List<SecretMessage> messages, MeteredUsage usage) {}

  record Message(String text) {}

  record Usage(int calls) {}

  record Older(List<Message> messages, Usage usage) {}

  @Name("Holder")
  static class HoldsNewer extends Holder<Newer> {
    public void fill(Newer next) { put(next); }
  }

  @Name("Holder")
  static class HoldsOlder extends Holder<Older> {
    public void fill(Older next) { put(next); }

    public void touch() {}

    public void careless() {
      try {
        entries.get("k");
      } catch (PawlError e) {
        entries.clear();
      }
    }

    public int count() { return log.last(10).size(); }

    @ReadOnly
    public String read() { return shown(); }
  }

  @Name("Holder")
  @Removed({"value.usage.size", "value.messages.secret"})
  static class HoldsOlderValue extends HoldsOlder {}

  @Name("Holder")
  @Removed({"entries.usage.size", "entries.messages.secret", "log.usage.size", "log.messages.secret"})
  static class HoldsOlderEverywhere extends HoldsOlderValue {}

  record Cents(int cents) {}

  record Amount(int amount) {}

  record WasCents(@Was("cents") int amount) {}

  @Name("Holder")
  static class HoldsCents extends Holder<Cents> {
    public void fill(Cents next) { put(next); }
  }

  @Name("Holder")
  static class HoldsAmount extends Holder<Amount> {
    public void fill(Amount next) { put(next); }

    public void touch() {}

    @ReadOnly
    public String read() { return shown(); }
  }

  @Name("Holder")
  static class HoldsWasCents extends Holder<WasCents> {
    public void fill(WasCents next) { put(next); }

    public void touch() {}

    @ReadOnly
    public String read() { return shown(); }
  }

  sealed interface Payment<T> permits Paid {}

  record Paid<T>(T price) implements Payment<T> {}

  record Nested<T>(T own, List<T> list, Map<String, Optional<T>> byKey, Payment<T> payment, List<Nested<T>> below) {
    static <T> Nested<T> of(T v) {
      return new Nested<>(v, List.of(v, v), Map.of("cents", Optional.of(v)), new Paid<>(v), List.of(new Nested<>(v, List.of(), Map.of(), null, List.of())));
    }
  }

  @Name("Holder")
  static class HoldsNestedCents extends Holder<Nested<Cents>> {
    public void fill(int n) { put(Nested.of(new Cents(n))); }

    public String read() { return shown(); }
  }

  @Name("Holder")
  static class HoldsNestedWasCents extends Holder<Nested<WasCents>> {
    public void fill(int n) { put(Nested.of(new WasCents(n))); }

    public String read() { return shown(); }
  }

  sealed interface TakenPrice permits TakenPriced {}

  @Name("Priced")
  record TakenPriced(@Was("type") String kind) implements TakenPrice {}

  record Taken(@Was("cents") int amount, int cents) {}

  record Twice(@Was("old") int net, @Was("old") int gross) {}

  static class HoldsTaken extends Holder<Taken> {
    public String read() { return shown(); }
  }

  static class HoldsTwice extends Holder<Twice> {
    public String read() { return shown(); }
  }

  static class HoldsTag extends Holder<TakenPrice> {
    public String read() { return shown(); }
  }

  @AfterEach
  void end() {
    close();
  }

  void deploy(Class<? extends Actor> type) {
    close();
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(type);
  }

  String cli(String... args) throws Exception {
    var command = Stream.of(List.of(System.getenv("PAWL_BIN")), List.of(args), List.of("--engine", data.toString())).flatMap(List::stream).toList();
    return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes());
  }

  /** Waits until an invocation is held for a reason, and returns its id. */
  String assertHeld(Invocation<?, ?> invocation, String reason) throws Exception {
    while (!cli("invocations", "ls", "--status", "parked", "-o", "id").contains(invocation.id())) Thread.sleep(5);
    String shown = cli("invocations", "show", invocation.id());
    assertTrue(shown.contains(reason), shown);
    return invocation.id();
  }

  String storedValue(String id) throws Exception {
    return cli("state", "get", "Holder/" + id, "value").replaceAll("[\\s\"]", "");
  }

  static String inEachCell(Object value) {
    return List.of(value, value, value).toString();
  }

  static final Newer NEWER = new Newer(List.of(new SecretMessage("hi", "s3")), new MeteredUsage(7, 500));
  static final Older OLDER = new Older(List.of(new Message("hi")), new Usage(7));

  @Test
  void afterARollbackOnlyReadsGetANewerValueUntilTheLossIsAccepted() throws Exception {
    deploy(HoldsNewer.class);
    ref(HoldsNewer.class, "a").call(HoldsNewer::fill, NEWER);
    deploy(HoldsOlder.class);
    var a = ref(HoldsOlder.class, "a");
    assertEquals(inEachCell(OLDER), a.call(HoldsOlder::read));
    cli("invocations", "resume", assertHeld(a.start(HoldsOlder::touch), "@Removed(\"value.messages.secret\")"), "--accept", "loss");
    a.call(HoldsOlder::touch);
    assertEquals("{messages:[{text:hi}],usage:{calls:7}}", storedValue("a"));
  }

  @Test
  void anEntryStopsTheMethodThatReadsItUnlessItsFieldsAreRemoved() throws Exception {
    deploy(HoldsNewer.class);
    for (String id : List.of("map", "log")) {
      ref(HoldsNewer.class, id).call(HoldsNewer::fill, new Newer(List.of(), null));
      ref(HoldsNewer.class, id).call(HoldsNewer::fill, NEWER);
    }
    deploy(HoldsOlderValue.class);
    assertHeld(ref(HoldsOlderValue.class, "map").start(HoldsOlderValue::careless), "the stored Holder.entries has the field");
    assertHeld(ref(HoldsOlderValue.class, "log").start(HoldsOlderValue::count), "the stored Holder.log has the field");
    assertEquals(inEachCell(OLDER), ref(HoldsOlderValue.class, "map").call(HoldsOlderValue::read));
    assertEquals(2, check(List.of(HoldsOlderValue.class)).size());
    assertEquals(List.of(), check(List.of(HoldsOlderEverywhere.class)));
    deploy(HoldsOlderEverywhere.class);
    assertEquals(2, ref(HoldsOlderEverywhere.class, "log").call(HoldsOlderEverywhere::count));
  }

  @Test
  void anEmptyFieldDoesNotCount() {
    deploy(HoldsNewer.class);
    ref(HoldsNewer.class, "a").call(HoldsNewer::fill, new Newer(List.of(), new MeteredUsage(7, 0)));
    deploy(HoldsOlder.class);
    ref(HoldsOlder.class, "a").call(HoldsOlder::fill, OLDER);
    assertEquals(2, ref(HoldsOlder.class, "a").call(HoldsOlder::count));
  }

  @Test
  void aRenamedFieldStopsReadsTooAndItsFormerNameComesLate() throws Exception {
    deploy(HoldsCents.class);
    ref(HoldsCents.class, "old").call(HoldsCents::fill, new Cents(500));
    deploy(HoldsAmount.class);
    assertEquals("bad_state", assertThrows(PawlError.class, () -> ref(HoldsAmount.class, "old").call(HoldsAmount::read)).code());
    assertHeld(ref(HoldsAmount.class, "old").start(HoldsAmount::touch), "@Was(\"cents\")");
    ref(HoldsAmount.class, "new").call(HoldsAmount::fill, new Amount(20));

    deploy(HoldsWasCents.class);
    ref(HoldsWasCents.class, "old").call(HoldsWasCents::touch);
    assertEquals(inEachCell(new WasCents(500)), ref(HoldsWasCents.class, "old").call(HoldsWasCents::read));
    assertEquals(inEachCell(new WasCents(20)), ref(HoldsWasCents.class, "new").call(HoldsWasCents::read));
    ref(HoldsWasCents.class, "new").call(HoldsWasCents::fill, new WasCents(30));
    assertEquals("{cents:30}", storedValue("new"));
    cli("state", "set", "Holder/both", "value", "{\"cents\":500,\"amount\":10}");
    cli("invocations", "resume", assertHeld(ref(HoldsWasCents.class, "both").start(HoldsWasCents::touch), "has the field \"amount\""), "--accept", "loss");
    ref(HoldsWasCents.class, "both").call(HoldsWasCents::touch);
    assertEquals("{cents:500}", storedValue("both"));
  }

  @Test
  void aFieldHasAFormerName() throws Exception {
    deploy(HoldsNestedCents.class);
    ref(HoldsNestedCents.class, "a").call(HoldsNestedCents::fill, 500);
    deploy(HoldsNestedWasCents.class);
    var holder = ref(HoldsNestedWasCents.class, "a");
    assertEquals(List.of(), check(List.of(HoldsNestedWasCents.class)));
    assertEquals(inEachCell(Nested.of(new WasCents(500))), holder.call(HoldsNestedWasCents::read));
    try (var updates = holder.follow("log", Nested.class, null)) {
      assertEquals(Nested.of(new WasCents(500)), ((Update.Entry<?>) updates.iterator().next()).value());
    }
    holder.call(HoldsNestedWasCents::fill, 510);
    deploy(HoldsNestedCents.class);
    assertEquals(inEachCell(Nested.of(new Cents(510))), ref(HoldsNestedCents.class, "a").call(HoldsNestedCents::read));
  }

  @Test
  void aFormerNameThatCannotWorkIsRefused() {
    Map.of(HoldsTaken.class, "Taken.amount", HoldsTwice.class, "Twice.net", HoldsTag.class, "TakenPriced.kind").forEach((type, field) -> {
      String message = assertThrows(PawlError.class, () -> deploy(type)).getMessage();
      assertTrue(message.contains(field) && !message.contains("transient"), message);
    });
  }
}
