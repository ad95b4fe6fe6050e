package pawl;

/** The error {@code expired}: a question has had no answer within its time limit. A cancel is never of this class. */
@SuppressWarnings("serial")
public final class Expired extends PawlError {
  static final String CODE = "expired";

  Expired(String message) {
    super(CODE, message);
  }
}
