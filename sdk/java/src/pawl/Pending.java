package pawl;

/** A call that is under way, from {@link Target#go}. Always take its {@link #result}, or an error of the call is lost. */
public interface Pending<O, X extends Exception> {
  /** Waits for the call to end, and returns its result or throws its error. */
  O result() throws X;
}
