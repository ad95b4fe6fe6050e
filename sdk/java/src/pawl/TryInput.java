package pawl;

import java.util.function.Function;

/** Keeps the changes that an attempt makes to its input from the next attempt. Edition 2 only warns of them. */
final class TryInput<I> {
  private static final Json NOTHING = new Json("null");

  private final Run run = Context.running("act");
  private final String what;
  private final Function<I, Json> encoder;
  private final I value;
  private boolean taken;
  final Json encoded;

  private TryInput(String what, I given, Function<I, Json> encoder) {
    this.what = what;
    this.encoder = encoder;
    encoded = encoder.apply(given);
    value = run.type().has(Rule.OWN_INPUTS) ? Structure.copyOf(given) : given; // other branches may change the original
  }

  static <I> TryInput<I> ofAction(String name, I given) {
    String what = "the input of the action \"" + name + "\"";
    return new TryInput<>(what, given, value -> Codec.loose(what, value));
  }

  /** Is for an argument of an undo function, which need not be encodable again. */
  static <I> TryInput<I> decoded(String what, I given, Codec codec) {
    return new TryInput<>(what, given, value -> {
      try {
        return value == null ? NOTHING : codec.writeUncompared(what, value);
      } catch (RuntimeException notEncodable) {
        return NOTHING;
      }
    });
  }

  /** Returns the input of the next attempt. */
  I take() {
    if (run.type().has(Rule.OWN_INPUTS)) return Structure.copyOf(value);
    if (taken && run.type().has(Rule.CHANGED_INPUTS_ARE_NAMED) && hasChanged()) {
      Misuse.logOnce("input " + run + what, "in " + run + ", an attempt has changed " + what + ", and the next attempt gets the changed value: change a copy, "
          + "or declare @Edition(3), in which each attempt gets its own copy");
    }
    taken = true;
    return value;
  }

  private boolean hasChanged() {
    try {
      return !encoder.apply(value).text().equals(encoded.text());
    } catch (RuntimeException noLongerData) {
      return true;
    }
  }
}
