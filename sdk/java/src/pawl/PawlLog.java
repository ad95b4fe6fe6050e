package pawl;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A durable append-only list for an actor's field, such as the messages of a chat. An append costs the same however long the log is. Declare
 * the field without a value: {@code PawlLog<Message> messages;}.
 *
 * <p>Entries never change, and their positions start at 1. Only the methods of its actor can use the log directly. Clients stream it with
 * {@link Ref#follow}.
 */
public final class PawlLog<V> implements Iterable<V> {
  private static final int PAGE = 256;

  /** An entry is its position, its value, and perhaps its marks. */
  private record Page(long first, long next, List<List<Json>> entries) {
    long following() {
      return entries.isEmpty() ? next : position(entries.get(entries.size() - 1)) + 1;
    }
  }

  private final Actor owner;
  private final Codec codec;
  private final String name;

  PawlLog(Actor owner, Layout.LogCell cell) {
    this.owner = owner;
    codec = cell.entry();
    name = cell.field().getName();
  }

  /** Adds an entry at the end. The value cannot be null. Like any write, it is stored when the method succeeds. */
  public void append(V value) {
    run().effect(message("append").with("value", codec.write(name + "[...]", Objects.requireNonNull(value))));
  }

  /**
   * Removes all but the last {@code n} entries. One call frees the disk space of at most 10,000 removed entries, except that {@code trim(0)}
   * frees all of it.
   */
  public void trim(long n) {
    run().effect(message("trim").with("limit", count(n)));
  }

  /** Returns the number of entries, not counting those that were trimmed. */
  public long size() {
    Page page = page(0, 0);
    return page.next - page.first;
  }

  /** Returns the last {@code n} entries, the oldest first. */
  public List<V> last(int n) {
    return count(n) == 0 ? List.of() : from(-n).map(Map.Entry::getValue).toList();
  }

  /** Returns the entries with their positions, from position {@code first} to the current end of the log. The stream loads them page by page. */
  public Stream<Map.Entry<Long, V>> entries(long first) {
    return from(count(first));
  }

  @Override
  public Iterator<V> iterator() {
    return entries(1).map(Map.Entry::getValue).iterator();
  }

  /**
   * Streams temporary text, such as a model's tokens, to the clients that follow this log. Call it inside an action. The text is never stored,
   * and clients see it only until the attempt of the action fails or the step ends.
   *
   * <p>Pawl drops the text beyond 1 MiB, and tells clients with {@link Update.Preview#cut}.
   */
  public void preview(String text) {
    var c = Context.get();
    if (c.action() == null || c.run().instance.actor != owner) {
      throw new PawlError("not_in_method", "preview works only in an action of the log's actor, on its thread: call it inside act");
    }
    Previews.show(c, message("preview").with("name", c.action()), text);
  }

  /** A negative position counts from the end. */
  private Stream<Map.Entry<Long, V>> from(long position) {
    Page first = page(position, PAGE);
    return Stream.iterate(first, Objects::nonNull, page -> page.following() < first.next ? page(page.following(), PAGE) : null)
        .flatMap(page -> page.entries.stream()).filter(entry -> position(entry) < first.next).map(entry -> {
          var recorded = new Json(entry.get(1).text(), entry.size() > 2 ? (String) entry.get(2).tree() : "");
          Unreadable.checkEntry(run(), name, codec, recorded);
          return Map.entry(position(entry), codec.<V>read(name + "[" + position(entry) + "]", recorded));
        });
  }

  @SuppressWarnings("unchecked")
  private Page page(long position, int limit) {
    Json value = Context.request(message("entries").with("position", position).with("limit", limit), run()).await().get("value");
    var in = new JsonReader(value.text());
    var page = new Message(in.object(member -> member.equals("entries") ? in.list(() -> in.list(in::raw)) : in.value(0)));
    return new Page(page.number("first"), page.number("next"), (List<List<Json>>) page.get("entries"));
  }

  private static long position(List<Json> entry) {
    return (Long) entry.get(0).tree();
  }

  private static long count(long n) {
    if (n < 0) throw new IllegalArgumentException("a number of entries, or a position, cannot be " + n);
    return n;
  }

  private Message message(String op) {
    return Message.of(op).with("map", name);
  }

  private Run run() {
    Run run = Context.running("a log");
    if (run.instance.actor != owner) throw new PawlError("not_in_method", "a PawlLog can be used only by the methods of its own actor: call one of those methods");
    return run;
  }
}
