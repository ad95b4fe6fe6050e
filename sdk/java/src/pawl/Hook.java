package pawl;

import java.util.concurrent.Callable;

/** Code that wraps every method, action and call in this process, for tracing, metrics or logs. Add it with {@link Pawl#around}. */
public interface Hook {
  /** What a hook wraps: a method or workflow that runs here, an attempt of an action, or an outgoing call. */
  enum Kind { METHOD, ACTION, CALL }

  /**
   * The operation that a hook wraps. {@code type} and {@code id} identify the actor or the run, and {@code name} is the name of the method or
   * the action.
   */
  record Operation(Kind kind, String type, String id, String name) {}

  /** Wraps one operation. You must call {@code proceed} exactly once, on this thread, and return its result. */
  Object around(Operation operation, Callable<Object> proceed) throws Exception;
}
