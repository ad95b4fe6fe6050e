package pawl;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.util.List;
import java.util.function.Consumer;

/** Copies a method into a hidden class, where it awaits work that the original drops: each such call becomes {@code finish.accept(call(arguments))}. */
final class AwaitingCopy {
  private static final String FINISH = "finish";
  private static final ClassDesc CONSUMER = ClassDesc.of(Consumer.class.getName());

  private AwaitingCopy() {}

  /** Returns the copy, whose first parameter is this unless the method is static. The verifier rejects a copy that calls super. */
  static MethodHandle of(MethodBody body, List<MethodBody.Drop> drops, Lookup owner) throws ReflectiveOperationException {
    var flags = body.method.flags();
    if (flags.has(AccessFlag.SYNCHRONIZED) || body.needsSubclass()) throw new IllegalAccessException("the code is synchronized, or uses a protected member");
    MethodType type = body.typeOf(body.descriptor());
    if (!flags.has(AccessFlag.STATIC)) type = type.insertParameterTypes(0, body.owner);
    Lookup defined = owner.defineHiddenClass(classFile(body, type, drops), true, Lookup.ClassOption.NESTMATE);
    defined.findStaticVarHandle(defined.lookupClass(), FINISH, Consumer.class).set((Consumer<Object>) Futures::finish);
    return defined.findStatic(defined.lookupClass(), body.name(), type);
  }

  private static byte[] classFile(MethodBody body, MethodType type, List<MethodBody.Drop> drops) {
    ClassModel original = body.method.parent().orElseThrow();
    ClassDesc self = ClassDesc.of(body.owner.getName() + "$Awaited");
    return ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS).build(self, file -> file
        .withVersion(original.majorVersion(), original.minorVersion())
        .withFlags(AccessFlag.FINAL)
        .withField(FINISH, CONSUMER, ClassFile.ACC_STATIC)
        .withMethodBody(body.name(), type.describeConstable().orElseThrow(), ClassFile.ACC_STATIC, code -> copy(body, drops, self, code)));
  }

  private static void copy(MethodBody body, List<MethodBody.Drop> drops, ClassDesc self, CodeBuilder code) {
    for (CodeElement element : body.elements) {
      code.with(element);
      if (drops.stream().anyMatch(drop -> drop.call().code() == element)) {
        code.dup().getstatic(self, FINISH, CONSUMER).swap().invokeinterface(CONSUMER, "accept", MethodTypeDesc.of(CD_void, CD_Object));
      }
    }
    // The original frames stay valid. Computing new ones would load the classes of all variables.
    body.method.code().orElseThrow().findAttribute(Attributes.stackMapTable()).ifPresent(frames -> code.with(StackMapTableAttribute.of(frames.entries())));
  }
}
