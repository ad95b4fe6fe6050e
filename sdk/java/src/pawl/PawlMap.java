package pawl;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A durable map for an actor's field that may be larger than memory. Pawl reads and writes single entries, whereas it stores an ordinary
 * {@code Map} as a whole. Declare the field without a value: {@code PawlMap<String, Seat> seats;}. Only the methods of its actor can use it.
 *
 * <p>Each read returns a copy. If you change a value, call {@link #put} to store the change.
 */
public final class PawlMap<K, V> implements Iterable<Map.Entry<K, V>> {
  private static final int PAGE = 256;
  private static final int PAGE_BYTES = 4 << 20;

  private final Actor owner;
  private final Layout.MapCell cell;
  private final String name;

  PawlMap(Actor owner, Layout.MapCell cell) {
    this.owner = owner;
    this.cell = cell;
    name = cell.field().getName();
  }

  /** Returns a copy of the value for a key, or null if there is none. To store a change of the value, call {@link #put}. */
  public V get(K key) {
    return getOrDefault(key, null);
  }

  /** Returns a copy of the value for a key, or {@code otherwise} if there is none. */
  public V getOrDefault(K key, V otherwise) {
    Message get = about("get", key);
    Json value = request(get);
    return value == null ? otherwise : read(get.text("key"), value);
  }

  /** Returns whether the map has an entry for this key. */
  public boolean containsKey(K key) {
    return request(about("get", key)) != null;
  }

  /** Sets the value for a key. The value cannot be null. Like any write, it is stored when the method succeeds. */
  public void put(K key, V value) {
    Json json = cell.value().write(path(key), Objects.requireNonNull(value));
    Message put = about("put", key).with("value", json);
    write(put);
    copies().watch(name, put.text("key"), cell.value(), value, json);
  }

  /** Removes the entry for a key, if there is one. */
  public void remove(K key) {
    write(about("remove", key));
  }

  /** Removes all entries. */
  public void clear() {
    write(Message.of("clear").with("map", name));
  }

  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    return entries().iterator();
  }

  /** Returns all entries, ordered by key: integers by value, and other keys by their bytes. The stream loads them page by page. */
  public Stream<Map.Entry<K, V>> entries() {
    return entries("");
  }

  /** Returns the entries in the order of {@link #entries()}, starting at a key. Give that key as a string, even if the keys are numbers. */
  @SuppressWarnings("unchecked")
  public Stream<Map.Entry<K, V>> entries(String first) {
    return Stream.iterate(page(first), Objects::nonNull, page -> page.isLast() ? null : page(page.pairs().getLast().get(0).tree() + "\0"))
        .flatMap(page -> page.pairs().stream()).map(pair -> {
          K key = (K) key(() -> cell.key().decodeKey(pair.get(0).tree()));
          String marks = pair.size() > 2 ? (String) pair.get(2).tree() : "";
          return Map.entry(key, read((String) pair.get(0).tree(), new Json(pair.get(1).text(), marks)));
        });
  }

  private record Page(List<List<Json>> pairs, boolean isLast) {}

  private Page page(String first) {
    var scan = Message.of("scan").with("map", name).with("key", first).with("limit", PAGE).with("numbers", cell.key().isInteger() ? true : null);
    Message answer = Context.request(scan.with("bytes", PAGE_BYTES), run()).await();
    var in = new JsonReader(answer.<Json>get("value").text());
    List<List<Json>> pairs = in.list(() -> in.list(in::raw));
    return new Page(pairs, pairs.size() < PAGE && !answer.has("more"));
  }

  private V read(String key, Json recorded) {
    V value;
    try {
      value = cell.value().read(path(key), recorded);
    } catch (PawlError e) {
      Unreadable.checkEntry(run(), name, cell.value(), recorded); // a renamed field may be the cause
      throw e;
    }
    if (recorded.hasParts() || value instanceof byte[]) {
      Json kept = cell.value().writeUncompared(path(key), value);
      if (!kept.equals(recorded)) Unreadable.checkEntry(run(), name, cell.value(), recorded);
      copies().watch(name, key, cell.value(), value, kept);
    }
    return value;
  }

  private void write(Message m) {
    run().effect(m);
    copies().write(name, m.get("key"));
  }

  private Copies copies() {
    Run run = run();
    if (run.copies == null) run.copies = new Copies();
    return run.copies;
  }

  private Message about(String op, K key) {
    return Message.of(op).with("map", name).with("key", key(() -> cell.key().encodeKey(key)));
  }

  private Object key(Supplier<Object> conversion) {
    try {
      return conversion.get();
    } catch (Mismatch e) {
      throw e.at("a key of " + name);
    }
  }

  private String path(Object key) {
    return name + "[" + key + "]";
  }

  private Json request(Message m) {
    return Context.request(m, run()).await().get("value");
  }

  private Run run() {
    Run run = Context.running("a map");
    if (run.instance.actor != owner) throw new PawlError("not_in_method", "a PawlMap can be used only by the methods of its own actor: call one of those methods");
    return run;
  }
}
