package pawl;

import java.time.Duration;
import java.util.List;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/** One attempt of an action, and its progress. */
final class ActionTry {
  final long turn; // tells the attempts of an action apart
  final String key;
  private final String token;
  private final Json saved; // null unless an earlier attempt has saved progress
  volatile long progressedAt = System.nanoTime();
  volatile boolean finishes; // only its timeout and the end of the attempt interrupt it
  final Duration defaultTimeout; // its progressTimeout if the policy names no timeout, or else null
  volatile boolean hasReadKey; // its code has called actionKey
  volatile boolean late; // its timeout has passed
  volatile boolean knowsOfStop; // its code has learned of that, or of a cancellation
  boolean timedOut; // the engine is told that the timeout has ended it
  boolean inTransaction;
  boolean rolledBack; // the database has rejected the work of that transaction, which has certainly not committed
  boolean foundKeyClosed;
  boolean hasClosedKey;
  final Map<String, Character> halves = new HashMap<>(); // by log: the first half of the character with which its preview ends. Guarded by the link
  final String closesUnless; // if a declared error closes the key of that transaction: the classes of SQLSTATE that are no declared errors

  /** The permit is the answer that allows the attempt. */
  ActionTry(Message permit) {
    turn = permit.number("turn");
    key = permit.text("key");
    token = permit.text("fence");
    closesUnless = permit.has("closes_unless") ? permit.text("closes_unless") : null;
    finishes = permit.has("finishes");
    defaultTimeout = permit.duration("default_timeout");
    saved = permit.get("value");
  }

  static Context running(String use) {
    var c = Context.get();
    if (c.own() == null) throw new PawlError("not_in_method", use + " works only in an action, on its thread: call it inside the code that you pass to act or actOn");
    return c;
  }

  static String readKey() {
    var own = running("actionKey").own();
    own.hasReadKey = true;
    return own.key;
  }

  static String token() {
    return running("tryToken").own().token;
  }

  static void save(String use, Object progress, boolean commits) {
    var c = running(use);
    Link link = c.run().link;
    var m = Message.of("progress").with("name", c.action()).with("key", c.own().key).with("turn", c.own().turn).with("value", Codec.loose("the progress", progress));
    c.own().progressedAt = System.nanoTime();
    Run run = c.run();
    if (c.own().finishes && c.own().defaultTimeout != null) { // that timeout no longer bounds the attempt, so a cancellation must reach it
      c.own().finishes = false;
      if (c.takesCancels()) run.beginAction();
    }
    if (commits && !Pawl.cancelled() && !run.over) {
      Context.request(m, run).await();
    } else {
      synchronized (link) { // so that it cannot reach the next connection
        if (link.runs.get(run.number) == run) link.send(m.with("run", run.number)); // it may be the id of a paid job
      }
      if (commits && run.over) throw run.cancellation(); // no answer confirms the commit
    }
    if (!Pawl.cancelled()) return;
    throw run.over ? run.cancellation() : new CancellationException("the attempt of the action \"" + c.action() + "\" is canceled or has timed out");
  }

  static <T> Optional<T> saved(Codec codec) {
    var c = running("savedProgress");
    return read(c.run(), "its saved progress", c.own().saved, codec);
  }

  static <T> Optional<T> undone(Codec codec) {
    Run run = running("undoneProgress").run();
    return read(run, "the progress of the undone action", run.message.get("progress"), codec);
  }

  private static <T> Optional<T> read(Run run, String what, Json saved, Codec codec) {
    try {
      T value = saved == null ? null : codec.read(what, saved);
      List<String> lost = Readings.lost(saved, codec, value, true);
      if (!lost.isEmpty()) throw new IllegalStateException(what + " has " + lost.get(0).substring(1) + ", and its type lacks that field: restore the type");
      return Optional.ofNullable(value);
    } catch (RuntimeException e) {
      throw new ActionFault(e.getMessage());
    }
  }
}
