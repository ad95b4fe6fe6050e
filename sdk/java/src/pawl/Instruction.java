package pawl;

import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.invoke.LambdaMetafactory;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One instruction of a compiled method. Its line number is 0 if the class was compiled without lines. */
record Instruction(MethodBody body, int index, java.lang.classfile.Instruction code, int lineNumber) {
  /** A field or a method that an instruction names. The name of its owner has slashes. */
  record Member(String owner, String name, String descriptor) {
    /** Reports whether a pattern matches the start of a text such as java/lang/Thread.sleep(J)V. */
    boolean matches(Pattern pattern) {
      return pattern.matcher(owner + "." + name + descriptor).lookingAt();
    }
  }

  Opcode opcode() {
    return code.opcode();
  }

  boolean isCall() {
    return code instanceof InvokeInstruction;
  }

  /** Reports whether it creates a lambda or a method reference. */
  boolean isLambda() {
    return code instanceof InvokeDynamicInstruction site && site.bootstrapMethod().owner().descriptorString().equals(LambdaMetafactory.class.descriptorString());
  }

  /** Returns the field or the method that it uses. For a lambda that is the method with its code. */
  Member member() {
    MemberRefEntry used = switch (code) {
      case InvokeInstruction call -> call.method();
      case FieldInstruction access -> access.field();
      default -> ((MethodHandleEntry) lambda().invokedynamic().bootstrap().arguments().get(1)).reference();
    };
    return new Member(used.owner().asInternalName(), used.name().stringValue(), used.type().stringValue());
  }

  String interfaceOfLambda() {
    return lambda().typeSymbol().returnType().descriptorString().replaceAll("^L|;$", "");
  }

  /** Returns the number of values that a lambda captures. */
  int captures() {
    return lambda().typeSymbol().parameterCount();
  }

  private InvokeDynamicInstruction lambda() {
    return (InvokeDynamicInstruction) code;
  }

  Stream<Instruction> following() {
    return body.instructions.stream().skip(index + 1);
  }

  /** Returns the instructions before this one, the nearest first. */
  Stream<Instruction> preceding() {
    return body.instructions.subList(0, index).reversed().stream();
  }

  Optional<Instruction> previous() {
    return preceding().findFirst();
  }

  SourceLine line() {
    return new SourceLine(body.owner.getPackageName(), body.sourceFile(), lineNumber);
  }
}
