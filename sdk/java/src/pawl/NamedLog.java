package pawl;

import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** The log of an actor or a run, as other code reads it. The stored name is null for the log of a run. */
record NamedLog(Ref<?> of, String stored, Codec entry) {
  private record Item(long position, Json value, String marks) {}

  private record Page(List<Item> items, String next) {}

  static NamedLog ofActor(Ref<?> of, String name, Class<?> entries) {
    var log = new Layout(of.type(), field -> field.getType() != PawlLog.class).logs.stream().filter(cell -> cell.field().getName().equals(name)).findFirst()
        .orElseThrow(() -> new PawlError("bad_method", of.type().getSimpleName() + " has no PawlLog " + name));
    if (!entries.isAssignableFrom(log.entry().type)) throw new PawlError("bad_method", "the entries of " + name + " are " + log.entry().type.getName());
    var was = log.field().getAnnotation(Was.class);
    return new NamedLog(of, was == null ? name : was.value(), log.entry());
  }

  static NamedLog ofRun(Ref<?> of, Class<?> entries, String use) {
    if (!Workflow.class.isAssignableFrom(of.type())) {
      throw new PawlError("bad_method", of.type().getSimpleName() + " is not a workflow: pass the name of its PawlLog to " + use);
    }
    return new NamedLog(of, null, Codec.of(entries));
  }

  Message message(String op) {
    return Message.of(op).with("to", of.to()).with("map", stored);
  }

  /** Returns the entries that the log has now, page by page. */
  <V> Stream<Map.Entry<Long, V>> entries(long first) {
    Function<String, Page> read = next -> Context.request(message("read_log").with("position", first).with("cursor", next)).value(Codec.of(Page.class), null);
    return Stream.iterate(read.apply(null), Objects::nonNull, page -> page.next == null ? null : read.apply(page.next))
        .flatMap(page -> page.items.stream()).map(this::decoded);
  }

  private <V> Map.Entry<Long, V> decoded(Item item) {
    Json value = item.value == null ? null : new Json(item.value.text(), Objects.requireNonNullElse(item.marks, ""));
    return new AbstractMap.SimpleImmutableEntry<>(item.position, entry.<V>read("the entry " + item.position, value));
  }
}
