package pawl;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Stops a replay that may reach another handler than under Pawl 0.10, where every PawlException was a Failure, and Expired and RejectedEvents
 * were PawlErrors. No exception can have both classes now.
 *
 * <p>A run records its time when its code first gets such an error under this release. The errors of a replay before that time were handled
 * under the earlier one. A run without such errors records nothing.
 */
final class FormerHandlers {
  private FormerHandlers() {}

  /** Returns an error that the calling code is about to get, or parks its run. */
  static <E extends Throwable> E checked(E error) {
    Run run = Context.get().workflow();
    Class<?> former = switch (error) {
      case Expired _, RejectedEvents _ -> PawlError.class;
      case PawlError _, Unexpected _ -> Failure.class;
      default -> null;
    };
    if (run == null || run.over || former == null) return error;
    long now = run.steady.now;
    if (run.replay.waivers.behind(StoredTexts.narrowFailures("")).anyMatch(since -> Long.parseLong(since) <= now)) return error;
    if (!run.replay.replays) {
      Waivers.waive(run, StoredTexts.narrowFailures(now));
    } else if (isHandled(run.type().of, former.describeConstable().orElseThrow())) {
      String name = former.getSimpleName();
      Waivers.parkUnlessWaived(run, StoredTexts.formerHandler(), "under an earlier Pawl this run has handled the error \"" + error.getMessage() + "\", which is no longer a "
          + name + ", so it may take another branch: replace the handlers of " + name + " by those of PawlException or of a subclass, and resume the run");
    }
    return error;
  }

  /** Reports whether a type is tested in the application's classes that the workflow or the stack leads to. */
  private static boolean isHandled(Class<?> workflow, ClassDesc type) {
    var own = new OwnClasses(workflow);
    Set<Class<?>> seen = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames -> frames.map(StackWalker.StackFrame::getDeclaringClass).collect(Collectors.toCollection(HashSet<Class<?>>::new)));
    seen.add(workflow);
    for (var unread = new ArrayDeque<>(seen); !unread.isEmpty(); ) {
      List<MethodBody> bodies = own.bodiesOf(unread.remove());
      if (bodies.stream().flatMap(body -> body.elements.stream()).anyMatch(element -> tests(element, type))) return true;
      if (bodies.isEmpty()) continue;
      for (PoolEntry entry : bodies.getFirst().method.parent().orElseThrow().constantPool()) {
        if (!(entry instanceof ClassEntry named)) continue;
        Class<?> used = own.ownerOf(new Instruction.Member(named.asInternalName(), "", ""));
        if (seen.add(used)) unread.add(used);
      }
    }
    return false;
  }

  private static boolean tests(CodeElement element, ClassDesc type) {
    return switch (element) {
      case ExceptionCatch handler -> handler.catchType().filter(caught -> caught.asSymbol().equals(type)).isPresent();
      case TypeCheckInstruction check -> check.opcode() == Opcode.INSTANCEOF && check.type().asSymbol().equals(type);
      case InvokeDynamicInstruction patternSwitch -> patternSwitch.bootstrapArgs().contains(type);
      default -> false;
    };
  }
}
