package pawl;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Code that would lose a member of a value does not run. The engine moves the actor to another release, or holds it. */
final class Unreadable {
  /** A lack with the name of its durable field, or of the method whose input has it. */
  record Finding(String of, Lack lack) {
    String name() {
      return of + "." + lack.path();
    }
  }

  private Unreadable() {}

  /** Returns the members of a recorded value that its type lacks, and whose removal the class does not declare. */
  static List<Finding> findings(Layout layout, String of, Codec codec, Json recorded) {
    return codec.lacks(recorded, path -> layout.removed.contains(of + "." + path)).stream().map(lack -> new Finding(of, lack)).toList();
  }

  /** Stops the attempt if one of some members of stored values counts. */
  static void refuseLoss(Run run, List<Finding> findings) {
    refuse(run, findings, run.message.has("read"), false);
  }

  /** Checks an entry of a map or a log. */
  static void checkEntry(Run run, String field, Codec codec, Json recorded) {
    refuseLoss(run, findings(run.instance.hosted, field, codec, recorded));
  }

  /** Checks the input of a method, if the engine asks for that. */
  static void checkInput(Run run) {
    Message m = run.message;
    if (!m.has("check_input") || m.has("answer") || !(m.get("input") instanceof Json input)) return;
    String of = run.method.name();
    Layout layout = run.instance.hosted;
    var findings = run.method.input() == null ? surplus(layout, of, input) : findings(layout, of, run.method.input(), input);
    refuse(run, findings, m.text("check_input").equals("renamed"), true);
  }

  /** Returns the members of an input for a method without a parameter. An input that is no object has the name 1. */
  private static List<Finding> surplus(Layout layout, String method, Json input) {
    Object tree = Objects.requireNonNullElse(input.tree(), "");
    Map<?, ?> members = tree instanceof Map<?, ?> object ? object : Map.of("1", tree);
    return members.keySet().stream().filter(name -> !LostMembers.isEmpty(members.get(name)))
        .map(name -> new Finding(method, new Lack(List.of((String) name), false))).filter(found -> !layout.removed.contains(found.name())).toList();
  }

  private static void refuse(Run run, List<Finding> findings, boolean onlyRenamed, boolean isInput) {
    if (findings.isEmpty()) return;
    List<?> accepted = Objects.requireNonNullElse(run.message.get("accepted"), List.of());
    var counted = findings.stream().filter(found -> (found.lack.isRenamed() || !onlyRenamed) && !accepted.contains(found.name())).toList();
    if (counted.isEmpty()) return;
    run.report(Message.of("lacks").with("lacks", counted.stream().map(found -> described(found, isInput)).toList()));
    Finding first = counted.getFirst();
    String what = (isInput ? "the input of " : "the stored ") + run.type().name + "." + first.of;
    throw new PawlError("bad_state", what + " has the field " + first.lack.path() + ", which this release lacks");
  }

  private static Message described(Finding found, boolean isInput) {
    return new Message().with("of", found.of).with("path", found.lack.path()).with("renamed", found.lack.isRenamed()).with("input", isInput);
  }
}
