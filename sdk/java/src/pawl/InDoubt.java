package pawl;

/** In edition 2, the error of an action that may have happened. It is no Failure, so no handler of refusals gets it. */
@SuppressWarnings("serial")
final class InDoubt extends RuntimeException {
  InDoubt(String message) {
    super(message);
    Errors.inDoubt(this, true);
  }
}
