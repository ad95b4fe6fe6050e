package pawl;

/**
 * The outcome of an invocation, as a method gets it from {@link Ref#defer}: either a value or an error.
 *
 * @param value null for a deferred method
 * @param error why there is no value; null after a success
 */
public record Answer<T>(T value, PawlException error) {
  /** Returns the value, or throws the error if there is one. */
  @Override
  public T value() {
    if (error != null) throw (RuntimeException) Errors.forCode(error, null);
    return value;
  }
}
