package pawl;

/**
 * The outcome of one of several waits, from {@link Workflow#all}: either a value or an error.
 *
 * @param name the name of the event, the child or the timer
 * @param value the event, or the child's result
 * @param error why there is no value; null if there is a value
 */
public record Result<T>(String name, T value, PawlException error) {
  /** Returns the value, or throws the error if there is one. */
  @Override
  public T value() {
    if (error != null) throw (RuntimeException) Errors.forCode(error, null);
    return value;
  }
}
