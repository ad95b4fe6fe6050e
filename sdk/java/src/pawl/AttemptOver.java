package pawl;

/**
 * Ends the threads of a workflow's run that leaves this process, usually to wait on disk. Java can end a thread only by
 * unwinding it. This is an Error, so that it passes the workflow's handlers of exceptions.
 */
@SuppressWarnings("serial")
final class AttemptOver extends Error {
  AttemptOver(String workflow) {
    super("the run of " + workflow + " leaves memory, and goes on later. This is no failure: catch Exception, not Throwable", null, false, false);
  }
}
