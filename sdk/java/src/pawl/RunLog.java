package pawl;

import java.util.Objects;

/** Writes the log of a workflow's run. */
final class RunLog {
  private RunLog() {}

  static void append(Object entry) {
    var c = Context.get();
    Run run = ofWorkflow("append", c.own() != null ? c.run() : Context.running("append"));
    var m = Message.of("append").with("value", Codec.loose("the entry", Objects.requireNonNull(entry, "an entry of a log")));
    if (c.own() == null) {
      run.effect(m);
      return;
    }
    synchronized (run.link) { // so that it cannot reach the next connection
      if (!run.over) run.link.send(m.with("run", run.number).with("key", c.own().key).with("turn", c.own().turn));
    }
  }

  static void preview(String text) {
    var c = ActionTry.running("preview");
    ofWorkflow("preview", c.run());
    Previews.show(c, Message.of("preview").with("key", c.own().key), text);
  }

  private static Run ofWorkflow(String use, Run run) {
    if (run.isWorkflow()) return run;
    throw Misuse.refused(new PawlError("bad_method", "Pawl." + use + " works only in a workflow. In an actor, declare a field of the type PawlLog, and call its " + use));
  }
}
