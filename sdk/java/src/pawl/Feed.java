package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A live stream of values from {@link Ref#follow} or {@link Target#watch}. Iterate over it on one thread, which blocks until each value
 * arrives, or send it to a browser with {@link #sse}. Pawl queues nothing for a slow reader.
 *
 * <p>Close the feed when you are done. Any thread may close it, and that ends the iteration.
 */
public final class Feed<T> implements Iterable<T>, AutoCloseable {
  /** The HTTP headers to set on a response before you call {@link #sse}. They stop proxies and filters from buffering the events. */
  public static final Map<String, String> HEADERS =
      Map.of("Content-Type", "text/event-stream", "Cache-Control", "no-store, no-transform", "X-Accel-Buffering", "no");

  private static final AtomicLong READERS = new AtomicLong();
  private static final Set<Feed<?>> RESPONSES = ConcurrentHashMap.newKeySet();
  private static final int HEARTBEAT = 15; // seconds

  private final Link link = App.link();
  private final Message request;
  private final Function<Message, T> convert;
  private final Queue<Message> unread = new ArrayDeque<>();
  private Reply waiting; // guarded by this
  private volatile boolean closed;

  Feed(Message request, Function<Message, T> convert) {
    if (Context.get().action() instanceof String action) {
      throw Misuse.refused(new PawlError("read_only", request.text("op") + " never ends, so the action \"" + action + "\" cannot use it: "
          + "read a log with readLog, or call the read-only method"));
    }
    if (Context.maybeRunning(request.text("op")) != null) {
      throw new PawlError("bad_method", request.text("op") + " cannot be used in a method or a workflow, because it would block the actor: "
          + "subscribe to a Topic instead");
    }
    this.request = request.with("reader", READERS.incrementAndGet());
    this.convert = convert;
  }

  static <V> Feed<Update<V>> follow(NamedLog log, String after) {
    Message request = log.message("follow");
    Codec entry = log.entry();
    return new Feed<>(request.with("cursor", after).with("place", true), u -> switch (u.text("kind")) {
      case "entry" -> new Update.Entry<>(u.text("cursor"), u.number("position"), entry.<V>read("the entry " + u.number("position"), value(u)));
      case "preview" -> new Update.Preview<>(u.text("cursor"), u.text("action"), u.number("try"), u.text("text"), u.has("cut"));
      case "reset" -> new Update.Reset<>(u.text("cursor"), u.text("reason"));
      default -> new Update.Gap<>(u.text("cursor"), u.number("position"));
    });
  }

  /** Reports whether an item only gives the reader its cursor. */
  private static boolean isPlace(Message sent) {
    return sent.text("kind").equals("place");
  }

  /** Reports whether an item is the last one of a run. */
  private static boolean isEnd(Message sent) {
    return sent.text("kind").equals("end");
  }

  /** Returns the value of an update or a result, with its marks. */
  static Json value(Message sent) {
    return sent.get("value") instanceof Json json ? new Json(json.text(), sent.text("marks")) : null;
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        while (!closed && unread.isEmpty()) fetch().stream().filter(sent -> !isPlace(sent)).forEach(unread::add);
        if (!closed && isEnd(unread.element())) close();
        return !closed;
      }

      @Override
      public T next() {
        if ((unread.isEmpty() || isEnd(unread.element())) && !hasNext()) throw new NoSuchElementException();
        return convert.apply(unread.remove());
      }
    };
  }

  /**
   * Writes the feed to the body of an HTTP response as server-sent events. Set the {@link #HEADERS} first. It blocks until the client
   * disconnects, the feed ends or the JVM begins to shut down, and the feed is then closed.
   *
   * <p>Each event has the JSON of an update or a result. The id of an update is its cursor, which a browser's EventSource sends as
   * {@code Last-Event-ID} when it reconnects. If the feed fails, Pawl logs the error and sends its code in an event named {@code end}.
   * The last update of a run has the kind {@code end}, at which the page closes its EventSource.
   */
  public void sse(OutputStream body) {
    request.with("within", HEARTBEAT);
    RESPONSES.add(this);
    if (App.exiting) close();
    try {
      for (String text = "retry: 1000\n\n"; ; text = events()) {
        body.write(text.getBytes(UTF_8));
        body.flush();
        if (closed) return;
      }
    } catch (IOException gone) {
      close();
    } finally {
      RESPONSES.remove(this);
    }
  }

  /** Ends each call of sse, because a web server waits for its open responses before it lets Pawl close. */
  static void endResponses() {
    RESPONSES.forEach(Feed::close);
  }

  private String events() {
    var text = new StringBuilder();
    try {
      for (Message sent : fetch()) {
        if (isPlace(sent)) return "id: " + sent.text("cursor") + "\n\n"; // a browser keeps the id, and dispatches nothing
        sent.members().remove("marks");
        boolean result = sent.text("kind").equals("result");
        Json.write(text.append(result ? "" : "id: " + sent.text("cursor") + "\n").append("data: "), result ? sent.get("value") : sent, 0);
        text.append("\n\n");
        if (isEnd(sent)) close();
      }
    } catch (PawlException e) {
      Log.warn("a stream of events ends: " + e.getMessage());
      Json.write(text.append("event: end\ndata: "), new Message().with("code", e.code()), 0);
      text.append("\n\n");
    }
    return text.isEmpty() ? ":\n\n" : text.toString();
  }

  private List<Message> fetch() {
    try {
      Reply reply;
      synchronized (this) {
        if (closed) return List.of();
        reply = waiting = link.request(new Message().with(request), null);
      }
      var in = new JsonReader(reply.await().<Json>get("value").text());
      List<Message> batch = in.list(() -> new Message(in.object(member -> member.equals("value") ? in.raw() : in.value(0))));
      if (!batch.isEmpty()) request.with("cursor", batch.get(batch.size() - 1).text("cursor"));
      return batch;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Stops the feed, and ends an iteration that is waiting on another thread. */
  @Override
  public synchronized void close() {
    if (closed) return;
    closed = true;
    if (waiting != null) waiting.done().complete(new Message().with("value", new Json("[]")));
    link.send(Message.of("forget").with("reader", request.number("reader")));
  }
}
