package pawl;

/** A thread that notes whether its code has looked at an interrupt, or has taken one and set it again. */
final class WatchedThread extends Thread {
  boolean noticed; // only the thread itself uses it

  WatchedThread(String name, Runnable work) {
    super(null, work, name, 0, false);
  }

  @Override
  public void interrupt() {
    note();
    super.interrupt();
  }

  @Override
  public boolean isInterrupted() {
    boolean interrupted = super.isInterrupted();
    if (interrupted) note();
    return interrupted;
  }

  /** The waits of java.util.concurrent that ignore an interrupt, such as join and lock, set it again and tell their caller nothing. */
  private void note() {
    if (currentThread() != this || noticed) return;
    noticed = StackWalker.getInstance().walk(frames -> frames.skip(2).limit(1).noneMatch(caller -> caller.getClassName().startsWith("java.util.concurrent.")));
  }
}
