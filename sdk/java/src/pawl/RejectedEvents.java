package pawl;

import java.util.List;

/** The error {@code bad_payload} of a batch in which the type has rejected some events. The run has received all events of the batch. */
@SuppressWarnings("serial")
public final class RejectedEvents extends PawlError {
  private final transient List<Object> accepted;
  private final transient List<String> reasons;

  RejectedEvents(List<Object> accepted, List<String> reasons) {
    super("bad_payload", reasons.get(0));
    this.accepted = accepted;
    this.reasons = List.copyOf(reasons);
  }

  /** Returns the other events in their order. The type is that of {@link Workflow#receiveBatch}. */
  @SuppressWarnings("unchecked") // Class.cast refuses the box of a primitive type
  public <T> List<T> accepted(Class<T> event) {
    return accepted.stream().map(one -> event.isPrimitive() ? (T) one : event.cast(one)).toList();
  }

  /** Returns the reason for each rejected event. */
  public List<String> reasons() {
    return reasons;
  }
}
