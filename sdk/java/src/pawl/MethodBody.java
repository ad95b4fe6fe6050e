package pawl;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LineNumber;
import java.lang.invoke.MethodType;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The instructions of a compiled method or lambda. */
final class MethodBody {
  /** A call whose result is unfinished work, and is dropped. It is last if the method returns right after it. */
  record Drop(Instruction call, Class<?> type, boolean isLast) {}

  final Class<?> owner;
  final MethodModel method;
  final List<CodeElement> elements;
  final List<Instruction> instructions = new ArrayList<>();
  private final Map<Label, Integer> targets = new HashMap<>(); // indexes of instructions

  /** Returns the methods that have code; none if the class has no file. A malformed file is an IllegalArgumentException. */
  static List<MethodBody> allOf(Class<?> owner) throws IOException {
    try (var in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
      if (in == null) return List.of();
      return ClassFile.of().parse(in.readAllBytes()).methods().stream().filter(m -> m.code().isPresent()).map(m -> new MethodBody(owner, m)).toList();
    }
  }

  private MethodBody(Class<?> owner, MethodModel method) {
    this.owner = owner;
    this.method = method;
    elements = method.code().orElseThrow().elementList();
    int line = 0;
    for (CodeElement element : elements) {
      switch (element) {
        case LineNumber number -> line = number.line();
        case LabelTarget target -> targets.put(target.label(), instructions.size());
        case java.lang.classfile.Instruction code -> instructions.add(new Instruction(this, instructions.size(), code, line));
        default -> {}
      }
    }
  }

  String name() {
    return method.methodName().stringValue();
  }

  String descriptor() {
    return method.methodType().stringValue();
  }

  /** Returns the name of the source file, or else that of the class. */
  String sourceFile() {
    return method.parent().orElseThrow().findAttribute(Attributes.sourceFile()).map(a -> a.sourceFile().stringValue()).orElse(owner.getName());
  }

  List<Drop> drops() {
    return instructions.stream().filter(i -> i.isCall() && instructions.get(i.index() + 1).opcode() == Opcode.POP)
        .map(call -> new Drop(call, resultOf(call), returnsAt(call.index() + 2))).filter(drop -> Futures.isUnfinished(drop.type)).toList();
  }

  MethodType typeOf(String methodDescriptor) {
    return MethodType.fromMethodDescriptorString(methodDescriptor, owner.getClassLoader());
  }

  private Class<?> resultOf(Instruction call) {
    try {
      return typeOf(call.member().descriptor()).returnType();
    } catch (TypeNotPresentException | LinkageError ofOptionalLibrary) {
      return Object.class;
    }
  }

  private boolean returnsAt(int index) {
    var code = instructions.get(index).code();
    int next = code instanceof BranchInstruction jump && jump.opcode() == Opcode.GOTO ? targets.get(jump.target()) : index;
    return next > index ? returnsAt(next) : code.opcode() == Opcode.RETURN;
  }

  /** Reports whether the code uses an inherited member to which only a subclass has access. */
  boolean needsSubclass() {
    List<Class<?>> line = Stream.<Class<?>>iterate(owner, c -> c != null, Class::getSuperclass).toList();
    return instructions.stream().filter(i -> i.isCall() || i.opcode().kind() == Opcode.Kind.FIELD_ACCESS).map(Instruction::member).anyMatch(used -> line.stream()
        .dropWhile(c -> !c.getName().replace('.', '/').equals(used.owner())).flatMap(c -> declared(c, used)).limit(1)
        .anyMatch(m -> Modifier.isProtected(m.getModifiers()) && m.getDeclaringClass().getPackage() != owner.getPackage()));
  }

  private static Stream<Member> declared(Class<?> c, Instruction.Member used) {
    Stream<? extends Member> candidates = !used.descriptor().startsWith("(") ? Stream.of(c.getDeclaredFields()) : Stream.of(c.getDeclaredMethods())
        .filter(m -> MethodType.methodType(m.getReturnType(), m.getParameterTypes()).descriptorString().equals(used.descriptor()));
    return candidates.filter(m -> m.getName().equals(used.name())).map(Member.class::cast);
  }
}
