package pawl;

/** The input of an action. It keeps the changes that an attempt makes from the next attempt. */
final class TryInput<I> {
  final Json encoded;
  private final I value;

  TryInput(String action, I given) {
    encoded = Codec.loose("the input of the action \"" + action + "\"", given);
    value = Structure.copyOf(given); // other branches may change the original
  }

  /** Returns the input of the next attempt. */
  I take() {
    return Structure.copyOf(value);
  }
}
