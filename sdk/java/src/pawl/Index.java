package pawl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds and counts actors by the stored value of a field. Mark the field with {@link Indexed}, and get the index from {@link Pawl#index}. The
 * streams load their results page by page. An Index is immutable.
 */
public final class Index<A extends Actor, V> {
  /** One actor that a search found, with the value of its field. To continue the search later, pass the cursor to {@link #after}. */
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

  /** Returns the actors whose field has this value, which may be null. */
  public Stream<Found<A, V>> find(V value) {
    return select(message("select").with("value", codec.write(field, value)));
  }

  /** Returns the actors whose field is at least {@code from} and less than {@code below}, ordered by that value. Pass null for no bound. */
  public Stream<Found<A, V>> find(V from, V below) {
    return select(message("select").with("from", codec.write(field, from).orAbsent()).with("below", codec.write(field, below).orAbsent()));
  }

  /** Returns a copy whose searches continue after a {@link Found#cursor}, for paging. With null, they start at the beginning. */
  public Index<A, V> after(String cursor) {
    return new Index<>(type, field, codec, cursor);
  }

  /** Returns how many actors have each value of the field. */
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
