package pawl;

import java.util.Objects;

/** Where a workflow's run is in its replay. */
final class Replay {
  final Waivers waivers;
  private final Steady steady;
  volatile boolean replays; // an earlier attempt has run the code that runs now

  Replay(Message run, Steady steady) {
    this.steady = steady;
    waivers = new Waivers(run);
    update(run);
  }

  /** Returns null in an action, and outside of workflows. */
  static Replay current() {
    Run run = Context.get().workflow();
    return run == null ? null : run.replay;
  }

  void update(Message m) {
    if (!m.has("now")) return;
    steady.now = m.number("now");
    replays = m.has("replays");
  }

  /** Sets the clock for a new end that the engine does not answer, and returns it. */
  long advance() {
    replays = false;
    return steady.advanceToPresent();
  }

  static boolean patched(String name) {
    if (Context.get().workflow() == null) return true;
    return Context.request(Message.of("patched").with("name", Objects.requireNonNull(name)).with("stack", stack())).value(Codec.of(Boolean.class), null);
  }

  /** Returns a text that is the same for all calls from one place in the application. */
  private static String stack() {
    int hash = StackWalker.getInstance().walk(frames -> frames.map(f -> f.getClassName() + ":" + f.getLineNumber()).toList()).hashCode();
    return Integer.toString(hash);
  }
}
