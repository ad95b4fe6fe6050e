package pawl;

import java.util.Optional;

/** One try of an action, and its progress. */
final class ActionTry {
  final long turn; // tells the tries of an action apart
  private final String key;
  private final Json saved; // null unless an earlier try has saved progress
  volatile long progressedAt = System.nanoTime();

  /** The permit is the answer that allows the try. */
  ActionTry(Message permit) {
    turn = permit.number("turn");
    key = permit.text("key");
    saved = permit.get("value");
  }

  private static Context running(String use) {
    var c = Context.get();
    if (c.own() == null) throw new PawlError("not_in_method", use + " works only in an action, on its thread: call it inside act");
    return c;
  }

  static void save(String use, Object progress, boolean commits) {
    var c = running(use);
    Link link = c.run().link;
    link.need("progress");
    var m = Message.of("progress").with("name", c.action()).with("key", c.own().key).with("turn", c.own().turn).with("value", Codec.loose("the progress", progress));
    c.own().progressedAt = System.nanoTime();
    if (commits) {
      Context.request(m, c.run()).await();
      return;
    }
    synchronized (link) { // so that it cannot reach the next connection
      if (!c.run().over) link.send(m.with("run", c.run().number));
    }
  }

  static <T> Optional<T> saved(Codec codec) {
    Json saved = running("savedProgress").own().saved;
    try {
      return Optional.ofNullable(saved == null ? null : codec.<T>read("its saved progress", saved));
    } catch (RuntimeException e) {
      throw new ActionFault(e.getMessage());
    }
  }
}
