package pawl;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import pawl.Instruction.Member;

/** Names each {@link Slip} in the compiled code of a workflow. Only an exploration looks for them. */
final class Slips {
  private static final Pattern NEW_GENERATOR = Pattern.compile("java/util/(Splittable)?Random\\.<init>");
  private static final Pattern DRAW = Pattern.compile("java/util/(Random|SplittableRandom|random/RandomGenerator)\\.(next|ints|longs|doubles)");

  private record Finding(SourceLine line, Slip slip, String subject) {}

  private final SortedSet<Finding> findings = new TreeSet<>(Comparator.comparing(Finding::line).thenComparing(Finding::slip));

  private Slips(Hosted workflow) {
    var classes = new OwnClasses(workflow.type.of);
    var calls = new WorkflowCode(workflow, classes).calls();
    // A generator that the workflow creates is judged by its seed. Any other has a state from outside of the run.
    boolean hasOwnGenerator = calls.stream().anyMatch(call -> call.member().matches(NEW_GENERATOR));
    for (Instruction call : calls) {
      Member called = call.member();
      classes.withSupertypes(called).map(Slip::of).flatMap(Optional::stream).findFirst().ifPresent(slip -> add(call, slip, called));
      SetOrder.makerOfSetReadBy(call, classes).ifPresent(maker -> add(call, Slip.ORDER, maker));
      if (called.matches(DRAW) && !hasOwnGenerator) add(call, Slip.RANDOM, called);
    }
  }

  /** Throws an AssertionError with the findings that fail, and logs the others. Code without its source cannot show a comment. */
  static void check(List<Hosted> classes) {
    var errors = new ArrayList<String>();
    for (Hosted hosted : classes) {
      if (!hosted.type.isWorkflow) continue;
      for (Finding found : new Slips(hosted).findings) {
        if (found.line.isSilenced()) continue;
        String text = found.line + ": the workflow " + hosted.type.name + " " + found.slip.describe(found.subject)
            + ". If it is harmless, add the comment \"// pawl:ignore\" with a reason";
        if (found.line.exists()) errors.add(text);
        else Misuse.logOnce(text, text);
      }
    }
    if (!errors.isEmpty()) throw new AssertionError("a workflow is not deterministic:\n" + String.join("\n", errors));
  }

  private void add(Instruction call, Slip slip, Member subject) {
    String owner = subject.owner().substring(subject.owner().lastIndexOf('/') + 1);
    findings.add(new Finding(call.line(), slip, subject.name().equals("<init>") ? "new " + owner : owner + "." + subject.name()));
  }
}
