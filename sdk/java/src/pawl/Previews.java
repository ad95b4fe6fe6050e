package pawl;

import java.util.Objects;

/** Sends the previews of actions. */
final class Previews {
  private static final int LIMIT = 1 << 20; // the engine cuts a longer text

  private Previews() {}

  /** The message names the log and the action. */
  static void show(Context c, Message m, String text) {
    if (text.isEmpty()) return;
    Link link = c.run().link;
    String log = m.text("map");
    synchronized (link) { // so that it cannot reach the next connection
      String whole = Objects.toString(c.own().halves.remove(log), "") + text.substring(0, Math.min(text.length(), LIMIT));
      int end = whole.length();
      if (Character.isHighSurrogate(whole.charAt(end - 1))) c.own().halves.put(log, whole.charAt(--end));
      if (end > 0 && !c.run().over) link.send(m.with("run", c.run().number).with("turn", c.own().turn).with("text", whole.substring(0, end)));
    }
  }
}
