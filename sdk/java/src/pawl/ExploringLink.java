package pawl;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The link to pawl embed --explore, which plays a scenario with deaths on virtual time. */
final class ExploringLink extends VirtualLink {
  private final BlockingQueue<Message> cues = new LinkedBlockingQueue<>();
  private int scenarios; // begun, and without a verdict
  private Thread playing; // while the scenario runs
  private boolean reported;
  private PawlError stray; // a misuse on a thread that is neither the scenario nor a method

  ExploringLink(List<String> flags, String outbox) {
    super(flags, outbox, new Options());
    closed.thenRun(() -> cues.add(Message.of("bye")));
  }

  Exploration.Report play(Pawl.Block<?> scenario) throws InterruptedException {
    start();
    Throwable thrown = null;
    Message cue;
    while ((cue = cues.take()).text("op").equals("scenario")) {
      var verdict = Message.of("verdict");
      try {
        if (plays()) scenario.run();
        failIfStrayed();
      } catch (Throwable e) {
        thrown = e;
        verdict.with("error", new Message().with("message", e.getClass().getSimpleName() + ": " + e.getMessage())).with("where", where(e));
      }
      synchronized (this) {
        scenarios--;
        playing = null;
        if (reported) Thread.interrupted();
        send(verdict);
      }
    }
    if (cue.text("op").equals("bye")) throw failure;
    if (cue.get("error") instanceof Message error) throw new AssertionError(error.text("message"), thrown);
    return Codec.of(Exploration.Report.class).read("the report", cue.get("value"));
  }

  private synchronized boolean plays() {
    playing = Thread.currentThread();
    stray = null;
    return !reported;
  }

  /** Fails the scenario after a misuse on another thread, whose future may swallow the error. */
  synchronized void strayed(PawlError error) {
    if (!isScenario()) stray = error;
  }

  synchronized boolean isScenario() {
    return Thread.currentThread() == playing;
  }

  private synchronized void failIfStrayed() {
    if (stray != null) throw stray;
  }

  /** Interrupts a scenario that has not ended, since it may wait for something other than Pawl. */
  private synchronized void report(Message m) {
    cues.add(m);
    reported = true;
    if (playing != null) playing.interrupt();
  }

  @Override
  String where(Throwable e) {
    return Place.of(e == null ? new Throwable() : e);
  }

  @Override
  void handle(Message m) throws IOException {
    switch (m.text("op")) {
      case "scenario", "died" -> restart(m);
      case "report" -> report(m);
      default -> super.handle(m);
    }
  }

  private synchronized void restart(Message m) throws IOException {
    abandon();
    if (m.text("op").equals("scenario")) {
      replies.values().forEach(reply -> reply.done().cancel(false));
      replies.clear();
      scenarios++;
      cues.add(m);
    }
    greet();
  }

  /** Reports whether the scenario and all methods wait for answers. */
  @Override
  synchronized boolean atRest() {
    long waiting = replies.values().stream().filter(reply -> (reply.run() == null || !reply.run().isWorkflow()) && reply.done().getNumberOfDependents() > 0).count();
    long idleWorkflows = runs.values().stream().filter(run -> run.isWorkflow() && run.turns.allWait()).count();
    return waiting + idleWorkflows >= runs.size() + scenarios;
  }
}
