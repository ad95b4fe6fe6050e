package pawl;

/** An error of Pawl itself, with a code such as {@code no_method}, {@code deadlock} or {@code expired}. */
@SuppressWarnings("serial")
public sealed class PawlError extends Failure permits Expired, RejectedEvents {
  PawlError(String code, String message) {
    super(new Message().with("code", code).with("message", message).with("pawl", true));
  }
}
