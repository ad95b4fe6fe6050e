package pawl;

/** The answer to a question, or the reason why there is none, such as {@code expired}. With an answer, the error is null. */
public record Answer<T>(T value, Failure error) {
  /** Returns the answer, or throws the error. */
  @Override
  public T value() {
    if (error != null) throw (RuntimeException) Errors.forCode(error, null);
    return value;
  }
}
