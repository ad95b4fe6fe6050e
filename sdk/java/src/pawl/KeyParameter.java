package pawl;

import java.io.IOException;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.constant.ClassDesc;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.AccessFlag;
import java.util.List;

/**
 * Tells whether the code of an action can have passed its idempotency key on. All such code takes the key as its last parameter, so only
 * its instructions show that. The interfaces of actions are Serializable, which makes the compiler name the method behind each lambda.
 */
final class KeyParameter {
  private KeyParameter() {}

  /** It is also true for code whose instructions cannot be found. */
  static boolean isUsed(Object code) {
    try {
      SerializedLambda form = DroppedWork.formOf(code).orElse(null);
      Class<?> owner = form == null ? code.getClass() : Class.forName(form.getImplClass().replace('/', '.'), false, code.getClass().getClassLoader());
      List<MethodBody> bodies = MethodBody.allOf(owner).stream().filter(body -> form == null ? isRun(body) : isBehind(form, body)).toList();
      return bodies.isEmpty() || bodies.stream().anyMatch(KeyParameter::readsLastParameter);
    } catch (ClassNotFoundException | IOException | LinkageError | RuntimeException unreadable) {
      return true;
    }
  }

  private static boolean isRun(MethodBody body) {
    return body.name().equals("run") && !body.method.flags().has(AccessFlag.BRIDGE);
  }

  private static boolean isBehind(SerializedLambda form, MethodBody body) {
    return body.name().equals(form.getImplMethodName()) && body.descriptor().equals(form.getImplMethodSignature());
  }

  /** A method without parameters gets the key as its receiver. */
  private static boolean readsLastParameter(MethodBody body) {
    List<ClassDesc> parameters = body.method.methodTypeSymbol().parameterList();
    int slots = parameters.stream().mapToInt(type -> TypeKind.from(type).slotSize()).sum();
    int last = body.method.flags().has(AccessFlag.STATIC) ? slots - 1 : slots;
    return body.instructions.stream().anyMatch(i -> i.code() instanceof LoadInstruction load && load.slot() == last);
  }
}
