package pawl;

/** Ends the code of an action whose outcome only a person can decide. Nothing is recorded, and the invocation is parked. */
@SuppressWarnings("serial")
final class ActionFault extends RuntimeException {
  ActionFault(String message) {
    super(message);
  }
}
