package pawl;

import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import pawl.Instruction.Member;

/** Finds code that depends on the order of a Set.of or a Map.of. That order is the same within a JVM, so no replay of a test shows it. */
final class SetOrder {
  private static final Pattern MAKER = Pattern.compile("java/util/(Set|Map)\\.(of|ofEntries|copyOf)\\((?!\\))");
  private static final Pattern VIEW = Pattern.compile("java/util/Map\\.(keySet|values|entrySet)");
  private static final Pattern READER = Pattern.compile("java/(util/(Set|Map|Collection)|lang/Iterable)\\.(iterator|stream|forEach|toArray)"
      + "|java/(util/(Array|Linked)?List\\.(<init>|copyOf|addAll)|lang/String\\.join)\\(.*(Collection|Iterable);\\)|pawl/Workflow\\.parallelMap");
  private static final Pattern STAGE = Pattern.compile("java/util/stream/\\w*Stream\\.(?!sorted).*Stream;$");
  private static final Pattern IGNORES_ORDER = Pattern.compile("java/util/stream/\\w+\\.(sorted|count|sum|min|max|average|\\w+Match|to\\w*(Set|Map))");

  private final OwnClasses classes;
  private final Set<Instruction> seen = new HashSet<>();

  private SetOrder(OwnClasses classes) {
    this.classes = classes;
  }

  /** Returns the method, such as Set.of, whose result a call reads in order. */
  static Optional<Member> makerOfSetReadBy(Instruction call, OwnClasses classes) {
    if (!call.isCall() || classes.withSupertypes(call.member()).noneMatch(m -> m.matches(READER)) || isStreamWithoutOrder(call)) return Optional.empty();
    return new SetOrder(classes).makerBefore(call);
  }

  private static boolean isStreamWithoutOrder(Instruction call) {
    return call.member().name().equals("stream") && call.following().filter(Instruction::isCall).map(Instruction::member)
        .filter(m -> m.owner().startsWith("java/util/stream/") && !m.matches(STAGE)).limit(1).anyMatch(m -> m.matches(IGNORES_ORDER));
  }

  /** Traces the last value that an instruction takes, other than a lambda, through variables, fields and results. */
  private Optional<Member> makerBefore(Instruction taker) {
    return taker.previous().flatMap(this::makerOf);
  }

  private Optional<Member> makerOf(Instruction value) {
    if (!seen.add(value)) return Optional.empty();
    if (value.isLambda()) return value.preceding().skip(value.captures()).findFirst().flatMap(this::makerOf);
    if (value.isCall() && value.member().matches(MAKER)) return Optional.of(value.member());
    return sourceOf(value).flatMap(this::makerBefore);
  }

  /** Returns the instruction that has taken the value which another one yields. */
  private Optional<Instruction> sourceOf(Instruction value) {
    if (value.isCall()) return value.member().matches(VIEW) ? Optional.of(value) : returnOf(value.member());
    return switch (value.code()) {
      case TypeCheckInstruction check when check.opcode() == Opcode.CHECKCAST -> Optional.of(value);
      case LoadInstruction load when load.typeKind() == TypeKind.REFERENCE -> value.preceding()
          .filter(i -> i.code() instanceof StoreInstruction store && store.typeKind() == TypeKind.REFERENCE && store.slot() == load.slot()).findFirst();
      case FieldInstruction get when get.opcode() == Opcode.GETFIELD -> assignmentOf(value, Opcode.PUTFIELD);
      case FieldInstruction get when get.opcode() == Opcode.GETSTATIC -> assignmentOf(value, Opcode.PUTSTATIC);
      default -> Optional.empty();
    };
  }

  private Optional<Instruction> returnOf(Member called) {
    return classes.bodyOf(classes.ownerOf(called), called).stream().flatMap(body -> body.instructions.stream())
        .filter(i -> i.opcode() == Opcode.ARETURN).findFirst();
  }

  private Optional<Instruction> assignmentOf(Instruction get, Opcode put) {
    return classes.bodiesOf(classes.ownerOf(get.member())).stream().flatMap(body -> body.instructions.stream())
        .filter(i -> i.opcode() == put && i.member().equals(get.member())).findFirst();
  }
}
