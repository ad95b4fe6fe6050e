package pawl;

/**
 * The outcome of a wait, as a method gets it from {@link Ref#onAnswer}: either a value or an error.
 *
 * @param value the event
 * @param error why there is no value, such as {@link Expired}; null if there is a value
 */
public record Answer<T>(T value, PawlException error) {
  /** Returns the value, or throws the error if there is one. */
  @Override
  public T value() {
    if (error != null) throw (RuntimeException) Errors.forCode(error, null);
    return value;
  }
}
