package pawl;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds and counts actors by the stored value of a field. Declare the index with {@link Indexed}, and get it from {@link Pawl#index}. The actors
 * are sorted by the field, by the later fields of the index, and then by id. The streams load their results page by page, and each page shows
 * the stored state at one moment. An Index is immutable.
 */
public final class Index<A extends Actor, V> {
  /** One actor that a search found, with the value of its field. To continue the search later, pass the cursor to {@link #after}. */
  public record Found<A extends Actor, V>(Ref<A> ref, V value, String cursor) {}

  /** One actor that {@link #rows} found, with some of its fields. The cursor is that of {@link Found}. */
  public record Row<A extends Actor, R>(Ref<A> ref, R fields, String cursor) {}

  private record Item(String id, Json value, String cursor, long count, String values) {}

  private record Page(List<Item> items, String next) {}

  private final Class<A> type;
  private final String field;
  private final Codec codec;
  private final Message options;

  Index(Class<A> type, String field, Codec codec, Message options) {
    this.type = type;
    this.field = field;
    this.codec = codec;
    this.options = options;
  }

  /** Returns the actors whose field has this value, which may be null. */
  public Stream<Found<A, V>> find(V value) {
    return items(select(value)).map(this::found);
  }

  /** Returns the actors whose field is at least {@code from} and less than {@code below}, ordered by that value. Pass null for no bound. */
  public Stream<Found<A, V>> find(V from, V below) {
    return items(select(from, below)).map(this::found);
  }

  /**
   * Like {@link #find(Object)}, but returns up to 32 durable fields of each actor, with or without an index. The components of the record name
   * them. They are read as they are stored, and one that the actor has not stored is zero or null.
   */
  public <R extends Record> Stream<Row<A, R>> rows(Class<R> fields, V value) {
    return rowsOf(fields, select(value));
  }

  /** Like {@link #rows(Class, Object)}, for the range of {@link #find(Object, Object)}. */
  public <R extends Record> Stream<Row<A, R>> rows(Class<R> fields, V from, V below) {
    return rowsOf(fields, select(from, below));
  }

  /**
   * Returns a copy for only those actors whose other field has a value. Call it for each condition of the index, and for each of its fields before
   * the one that you search.
   */
  public Index<A, V> where(String other, Object value) {
    var having = new Message().with(Objects.requireNonNullElseGet(options.get("having"), Message::new));
    Class<?> of = value instanceof Enum<?> constant ? constant.getDeclaringClass() : value == null ? Object.class : value.getClass();
    return with("having", having.with(other, Codec.of(of).write(other, value)));
  }

  /** Returns a copy whose searches have the reverse order. */
  public Index<A, V> descending() {
    return with("descending", true);
  }

  /** Returns a copy whose searches continue after a {@link Found#cursor}, in either direction, for paging. With null, they start at the beginning. */
  public Index<A, V> after(String cursor) {
    return with("cursor", cursor);
  }

  /** Returns how many actors have each value of the field. */
  public Map<V, Long> count() {
    var counts = new LinkedHashMap<V, Long>();
    items(after(null).message("count")).forEach(item -> counts.merge(codec.read(field, item.value), item.count, Long::sum));
    return counts;
  }

  private Index<A, V> with(String option, Object value) {
    var changed = new Message().with(options);
    changed.members().remove(option);
    return new Index<>(type, field, codec, changed.with(option, value));
  }

  private Message message(String op) {
    return Message.of(op).with("type", Shape.nameOf(type)).with("name", field).with(options);
  }

  private Message select(V value) {
    return message("select").with("value", codec.write(field, value));
  }

  private Message select(V from, V below) {
    return message("select").with("from", codec.write(field, from).orAbsent()).with("below", codec.write(field, below).orAbsent());
  }

  private Found<A, V> found(Item item) {
    return new Found<>(new Ref<>(type, item.id), codec.<V>read(field, item.value), item.cursor);
  }

  private <R> Stream<Row<A, R>> rowsOf(Class<R> fields, Message m) {
    Codec row = Codec.ofState(Shape.of(fields), fields.getSimpleName());
    return items(m.with("fields", Stream.of(fields.getRecordComponents()).map(RecordComponent::getName).toList())).map(item -> {
      Map<String, Json> state = item.values == null ? Map.of() : Message.parse(item.values).get("state");
      var tree = new LinkedHashMap<String, Object>();
      state.forEach((name, value) -> tree.put(name, value.tree()));
      return new Row<>(new Ref<>(type, item.id), row.<R>read(Shape.nameOf(type) + "/" + item.id, Json.of(tree, true)), item.cursor);
    });
  }

  private static Stream<Item> items(Message m) {
    Function<String, Page> read = next -> Context.request(new Message().with(m).with("cursor", next)).value(Codec.of(Page.class), null);
    return Stream.iterate(read.apply(null), Objects::nonNull, page -> page.next == null ? null : read.apply(page.next)).flatMap(page -> page.items.stream());
  }
}
