package pawl;

/** An {@link Answer} with the name of its question or delegate: see {@link Ref#onAll} and {@link Ref#onAny}. */
public record Result<T>(String name, T value, Failure error) {
  /** Returns the answer, or throws the error. */
  @Override
  public T value() {
    if (error != null) throw (RuntimeException) Errors.forCode(error, null);
    return value;
  }
}
