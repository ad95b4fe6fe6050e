package pawl;

import java.lang.invoke.MethodType;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The instructions of a compiled method or lambda. All offsets count from the start of the file; code is that of the attribute Code. */
record MethodBody(ClassBytes file, int flags, String name, String descriptor, int code) {
  static final int GET_STATIC = 0xb2, INVOKE_VIRTUAL = 0xb6, INVOKE_STATIC = 0xb8, INVOKE_INTERFACE = 0xb9;
  private static final int POP = 0x57, INCREMENT = 0x84, GOTO = 0xa7, TABLE_SWITCH = 0xaa, LOOKUP_SWITCH = 0xab, RETURN = 0xb1, WIDE = 0xc4;

  /** The length of each instruction, by its opcode; 0 if it varies. */
  private static final String LENGTHS = "1111111111111111232332222211111111111111111111111111112222211111"
      + "1111111111111111111111111111111111111111111111111111111111111111"
      + "1111311111111111111111111333333333333333320011111133333335532311"
      + "3311043355";

  /** A call whose result is unfinished work, and is dropped. It is last if the method returns right after it. */
  record Drop(int at, Class<?> type, boolean isLast) {}

  List<Drop> drops() {
    return instructions(INVOKE_VIRTUAL, INVOKE_INTERFACE).filter(at -> opcode(next(at)) == POP)
        .map(at -> new Drop(at, resultOf(at), returnsAt(next(at) + 1))).filter(drop -> Futures.isUnfinished(drop.type)).toList();
  }

  MethodType typeOf(String methodDescriptor) {
    return MethodType.fromMethodDescriptorString(methodDescriptor, file.of.getClassLoader());
  }

  private Class<?> resultOf(int call) {
    try {
      return typeOf(file.memberAt(call).descriptor()).returnType();
    } catch (TypeNotPresentException | LinkageError ofOptionalLibrary) {
      return Object.class;
    }
  }

  private boolean returnsAt(int at) {
    int jump = opcode(at) == GOTO ? file.bytes.getShort(at + 1) : 0;
    return jump > 0 ? returnsAt(at + jump) : opcode(at) == RETURN;
  }

  /** Reports whether the code uses an inherited member to which only a subclass has access. */
  boolean needsSubclass() {
    List<Class<?>> line = Stream.<Class<?>>iterate(file.of, c -> c != null, Class::getSuperclass).toList();
    return instructions(GET_STATIC, INVOKE_INTERFACE).map(file::memberAt).anyMatch(used -> line.stream()
        .dropWhile(c -> !c.getName().replace('.', '/').equals(used.owner())).flatMap(c -> declared(c, used)).limit(1)
        .anyMatch(m -> Modifier.isProtected(m.getModifiers()) && m.getDeclaringClass().getPackage() != file.of.getPackage()));
  }

  private static Stream<Member> declared(Class<?> c, ClassBytes.Member used) {
    Stream<? extends Member> candidates = !used.descriptor().startsWith("(") ? Stream.of(c.getDeclaredFields()) : Stream.of(c.getDeclaredMethods())
        .filter(m -> MethodType.methodType(m.getReturnType(), m.getParameterTypes()).descriptorString().equals(used.descriptor()));
    return candidates.filter(m -> m.getName().equals(used.name())).map(Member.class::cast);
  }

  /** Returns the offsets of the instructions with a range of opcodes. */
  Stream<Integer> instructions(int first, int last) {
    return Stream.iterate(start(), at -> at < end(), this::next).filter(at -> opcode(at) >= first && opcode(at) <= last);
  }

  /** Returns the source line of an instruction, or 0 if the class was compiled without lines. */
  int lineOf(int at) {
    Integer table = file.attributesAt(end() + 2 + 8 * file.bytes.getChar(end())).get("LineNumberTable"); // behind the handlers
    if (table == null) return 0;
    return Stream.iterate(table + 8, entry -> entry + 4).limit(file.bytes.getChar(table + 6)).filter(entry -> start() + file.bytes.getChar(entry) <= at)
        .max(Comparator.comparing(entry -> file.bytes.getChar(entry))).map(entry -> (int) file.bytes.getChar(entry + 2)).orElse(0);
  }

  private int end() {
    return start() + file.bytes.getInt(start() - 4);
  }

  private int start() {
    return code + 14;
  }

  int opcode(int at) {
    return file.bytes.get(at) & 0xff;
  }

  /** Returns the offset of the instruction behind another. */
  int next(int at) {
    int table = at + 4 - (at - start()) % 4; // the operands of a switch are aligned
    return switch (opcode(at)) {
      case TABLE_SWITCH -> table + 16 + 4 * (file.bytes.getInt(table + 8) - file.bytes.getInt(table + 4));
      case LOOKUP_SWITCH -> table + 8 + 8 * file.bytes.getInt(table + 4);
      case WIDE -> at + (opcode(at + 1) == INCREMENT ? 6 : 4);
      default -> at + LENGTHS.charAt(opcode(at)) - '0';
    };
  }
}
