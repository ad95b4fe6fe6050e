package pawl;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import pawl.ClassBytes.Member;

/** One instruction of a compiled method, at an offset in its file. */
record Instruction(MethodBody body, int at) {
  static final int LOAD = 0x19, STORE = 0x3a, RETURN_OBJECT = 0xb0, GET_FIELD = 0xb4, CHECK_CAST = 0xc0;
  private static final int LOAD_0 = 0x2a, STORE_0 = 0x4b, INVOKE_DYNAMIC = 0xba;

  static List<Instruction> allOf(MethodBody body) {
    return body.instructions(0, 0xff).map(at -> new Instruction(body, at)).toList();
  }

  /** Returns LOAD and STORE also for their short forms. */
  int opcode() {
    int opcode = body.opcode(at);
    return opcode >= LOAD_0 && opcode < LOAD_0 + 4 ? LOAD : opcode >= STORE_0 && opcode < STORE_0 + 4 ? STORE : opcode;
  }

  /** Returns the local variable of a LOAD or a STORE. */
  int variable() {
    return body.opcode(at) == opcode() ? body.opcode(at + 1) : body.opcode(at) - (opcode() == LOAD ? LOAD_0 : STORE_0);
  }

  boolean isCall() {
    return opcode() >= MethodBody.INVOKE_VIRTUAL && opcode() <= MethodBody.INVOKE_INTERFACE;
  }

  /** Reports whether it creates a lambda or a method reference. */
  boolean isLambda() {
    return opcode() == INVOKE_DYNAMIC && member() != null;
  }

  /** Returns the field or the method that it uses. For a lambda that is the method with its code. */
  Member member() {
    return opcode() == INVOKE_DYNAMIC ? body.file().lambdaAt(at) : body.file().memberAt(at);
  }

  String interfaceOfLambda() {
    return body.file().descriptorAt(at).replaceAll(".*\\)L|;$", "");
  }

  /** Returns the number of values that a lambda captures. */
  int captures() {
    return body.file().descriptorAt(at).replaceAll("\\).*|[(\\[]", "").replaceAll("L[^;]*;", "L").length();
  }

  Stream<Instruction> following() {
    return allOf(body).stream().filter(other -> other.at > at);
  }

  /** Returns the instructions before this one, the nearest first. */
  Stream<Instruction> preceding() {
    return allOf(body).stream().filter(other -> other.at < at).sorted((a, b) -> b.at - a.at);
  }

  Optional<Instruction> previous() {
    return preceding().findFirst();
  }

  SourceLine line() {
    return new SourceLine(body.file().of.getPackageName(), body.file().sourceFile(), body.lineOf(at));
  }
}
