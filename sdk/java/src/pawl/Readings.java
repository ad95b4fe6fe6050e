package pawl;

import java.util.List;

/** Compares the values that a run or an undo has recorded with what the types of this release keep of them. */
final class Readings {
  private Readings() {}

  /** Returns the paths of the fields that a decoded value has lost. Unless strict, a loss counts only beside a new field. */
  static List<String> lost(Json recorded, Codec codec, Object value, boolean strict) {
    if (recorded == null || value == null || !recorded.hasParts()) return List.of();
    return LostMembers.find(recorded, codec.writeUncompared("the value", value), strict);
  }

  /** Tells the engine which fields an event lost, or the input if the wait's id is null. It parks the run if a release loses a further one. */
  static void report(Run run, String question, Json recorded, Json known) {
    if (run.replay == null) return;
    List<String> lost = LostMembers.find(recorded, known, true);
    if (lost.isEmpty() && run.replay.replays) return;
    boolean renamed = LostMembers.lacksMember(recorded, known);
    run.effect(Message.of("members").with("inv", question).with("lost", lost.stream().map(path -> path.substring(1)).toList()).with("renamed", renamed ? Boolean.TRUE : null));
  }

  /** Parks a run whose replay reads the result of a call or a child under a renamed field. A waiver notes the losses of the first reading. */
  static void checkResult(Run run, ActorMethod callee, Json recorded, Object value) {
    if (run == null || run.replay == null) return;
    String name = callee.owner().name + "." + callee.reflected().getName();
    for (String member : lost(recorded, callee.result(), value, false)) {
      String cause = StoredTexts.lostFieldOfCallee(callee.owner().name, member);
      if (!run.replay.replays) Waivers.waive(run, cause);
      Waivers.parkUnlessWaived(run, cause, "the result of " + name + " has recorded " + member.substring(1) + ", and its type lacks that field: restore the type and resume the run");
    }
  }

  /** Throws the error that leaves an undo to another release, if its input or its step's result has lost a field. */
  static void requireWhole(String undo, String what, List<String> lost) {
    if (lost.isEmpty()) return;
    throw new PawlError("bad_state", "the undo " + undo + " does not fit its step, since its type lacks " + what + lost.get(0) + ": deploy the release that recorded the step");
  }
}
