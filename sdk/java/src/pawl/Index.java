package pawl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds and counts actors by the recorded value of an {@link Indexed} field. Streams read page by page. It is immutable. */
public final class Index<A extends Actor, V> {
  /** An actor with its value. A later search can continue {@link #after} its cursor. */
  public record Found<A extends Actor, V>(Ref<A> ref, V value, String cursor) {}

  private record Item(String id, Json value, String cursor, long count) {}

  private record Page(List<Item> items, String next) {}

  private final Class<A> type;
  private final String field, cursor;
  private final Codec codec;

  Index(Class<A> type, String field, Codec codec, String cursor) {
    this.type = type;
    this.field = field;
    this.codec = codec;
    this.cursor = cursor;
  }

  /** Returns the actors with a value, which may be null. */
  public Stream<Found<A, V>> find(V value) {
    return select(message("select").with("value", codec.write(field, value)));
  }

  /** Returns the actors from one value on and below another, in the order of the values. A bound of null is open. */
  public Stream<Found<A, V>> find(V from, V below) {
    return select(message("select").with("from", codec.write(field, from).orAbsent()).with("below", codec.write(field, below).orAbsent()));
  }

  /** Returns an index whose searches begin behind a cursor, or for null at the beginning. */
  public Index<A, V> after(String cursor) {
    return new Index<>(type, field, codec, cursor);
  }

  /** Returns the number of actors for each value. */
  public Map<V, Long> count() {
    var counts = new LinkedHashMap<V, Long>();
    items(message("count")).forEach(item -> counts.merge(codec.read(field, item.value), item.count, Long::sum));
    return counts;
  }

  private Message message(String op) {
    return Message.of(op).with("type", Shape.nameOf(type)).with("name", field);
  }

  private Stream<Found<A, V>> select(Message m) {
    return items(m.with("cursor", cursor)).map(item -> new Found<>(new Ref<>(type, item.id), codec.<V>read(field, item.value), item.cursor));
  }

  private static Stream<Item> items(Message m) {
    Function<String, Page> read = next -> Context.request(new Message().with(m).with("cursor", next)).value(Codec.of(Page.class), null);
    return Stream.iterate(read.apply(null), Objects::nonNull, page -> page.next == null ? null : read.apply(page.next)).flatMap(page -> page.items.stream());
  }
}
