package pawl;

import java.util.List;

/**
 * Thrown by {@link Workflow#receiveBatch} if the type rejects some events of the batch, for example in its constructor. Its code is
 * {@code bad_payload}. The run has consumed the whole batch, so take the valid events from {@link #accepted}, or they are lost.
 */
@SuppressWarnings("serial")
public final class RejectedEvents extends Failure {
  private final transient List<Object> accepted;
  private final transient List<String> reasons;

  RejectedEvents(List<Object> accepted, List<String> reasons) {
    super(PawlError.problemOf("bad_payload", reasons.get(0)));
    this.accepted = accepted;
    this.reasons = List.copyOf(reasons);
  }

  /** Returns the valid events of the batch, in order. Pass the same type as to {@link Workflow#receiveBatch}. */
  @SuppressWarnings("unchecked") // Class.cast refuses the box of a primitive type
  public <T> List<T> accepted(Class<T> event) {
    return accepted.stream().map(one -> event.isPrimitive() ? (T) one : event.cast(one)).toList();
  }

  /** Returns one text for each invalid event, which says why it did not decode. */
  public List<String> reasons() {
    return reasons;
  }
}
