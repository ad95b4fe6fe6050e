package pawl;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Copies a method into a hidden class, where it awaits work that the original drops. Each such call is replaced by that of a stub,
 * {@code finish.accept(call(arguments)); return null}. The replacement has the same length, so all jumps and tables of the method stay valid.
 */
final class AwaitingCopy {
  private static final int NULL = 0x01, LOAD_INT = 0x15, LOAD_OBJECT = 0x19, RETURN_OBJECT = 0xb0;
  private static final String FINISH = "finish", CONSUMER = Consumer.class.descriptorString();

  private final MethodBody body;
  private final ClassBytes file;
  private final ByteArrayOutputStream pool = new ByteArrayOutputStream(), members = new ByteArrayOutputStream();
  private int constants;

  private AwaitingCopy(MethodBody body) {
    this.body = body;
    file = body.file();
    constants = file.constants.length;
    pool.write(file.bytes.array(), ClassBytes.POOL, file.poolEnd - ClassBytes.POOL);
  }

  /** Returns the copy, whose first parameter is this unless the method is static. The verifier rejects a copy that calls super. */
  static MethodHandle of(MethodBody body, List<MethodBody.Drop> drops, Lookup owner) throws IOException, ReflectiveOperationException {
    if (Modifier.isSynchronized(body.flags()) || body.needsSubclass()) throw new IllegalAccessException("the code is synchronized, or uses a protected member");
    MethodType type = body.typeOf(body.descriptor());
    if (!Modifier.isStatic(body.flags())) type = type.insertParameterTypes(0, body.file().of);
    Lookup defined = owner.defineHiddenClass(new AwaitingCopy(body).classFile(type, drops), true, Lookup.ClassOption.NESTMATE);
    defined.findStaticVarHandle(defined.lookupClass(), FINISH, Consumer.class).set((Consumer<Object>) Futures::finish);
    return defined.findStatic(defined.lookupClass(), body.name(), type);
  }

  private byte[] classFile(MethodType type, List<MethodBody.Drop> drops) throws IOException {
    int self = classNamed(file.of.getName() + "$Awaited");
    write(members, Modifier.FINAL, self, classNamed("java.lang.Object"), 0); // no interface
    write(members, 1, Modifier.STATIC, text(FINISH), text(CONSUMER), 0); // one field
    write(members, drops.size() + 1);
    byte[] code = attribute(body.code());
    for (var drop : drops) {
      Arrays.fill(code, drop.at() - body.code(), body.next(drop.at()) - body.code(), (byte) 0); // nop
      ByteBuffer.wrap(code).position(drop.at() - body.code()).put((byte) MethodBody.INVOKE_STATIC).putChar((char) stub(self, drop.at()));
    }
    write(members, Modifier.STATIC, text(body.name()), text(type.descriptorString()), 1);
    members.write(code);
    Integer bootstraps = file.attributes.get("BootstrapMethods");
    write(members, bootstraps == null ? 0 : 1);
    if (bootstraps != null) members.write(attribute(bootstraps));

    var whole = new ByteArrayOutputStream();
    whole.write(file.bytes.array(), 0, ClassBytes.POOL - 2);
    write(whole, constants);
    pool.writeTo(whole);
    members.writeTo(whole);
    return whole.toByteArray();
  }

  /** Writes the stub for a call, and returns the constant that names it. */
  private int stub(int self, int call) throws IOException {
    var called = file.memberAt(call);
    String receiver = body.opcode(call) == MethodBody.INVOKE_STATIC ? "" : "L" + called.owner() + ";";
    MethodType type = body.typeOf("(" + receiver + called.descriptor().substring(1));
    var code = new ByteArrayOutputStream();
    code.write(MethodBody.GET_STATIC);
    write(code, member(ClassBytes.FIELD, self, FINISH, CONSUMER));
    int slots = 0;
    for (Class<?> parameter : type.parameterList()) {
      code.write(parameter.isPrimitive() ? LOAD_INT + 1 + "JFD".indexOf(parameter.descriptorString()) : LOAD_OBJECT); // lload, fload and dload follow iload
      code.write(slots);
      slots += parameter == long.class || parameter == double.class ? 2 : 1;
    }
    code.write(file.bytes.array(), call, body.next(call) - call);
    code.write(MethodBody.INVOKE_INTERFACE);
    write(code, member(ClassBytes.INTERFACE_METHOD, classNamed(Consumer.class.getName()), "accept", "(Ljava/lang/Object;)V"));
    code.write(new byte[] {2, 0, NULL, (byte) RETURN_OBJECT}); // the call has two arguments

    String name = "stub" + call;
    write(members, Modifier.STATIC, text(name), text(type.descriptorString()), 1);
    write(members, text("Code"), 0, 12 + code.size(), slots + 2, slots, 0, code.size()); // both lengths have four bytes
    code.writeTo(members);
    write(members, 0, 0); // no handler, no attribute
    return member(ClassBytes.METHOD, self, name, type.descriptorString());
  }

  private byte[] attribute(int at) {
    return Arrays.copyOfRange(file.bytes.array(), at, at + 6 + file.bytes.getInt(at + 2));
  }

  private int member(int tag, int owner, String name, String descriptor) throws IOException {
    return constant(tag, owner, constant(ClassBytes.NAME_AND_TYPE, text(name), text(descriptor)));
  }

  private int classNamed(String name) throws IOException {
    return constant(ClassBytes.CLASS, text(name.replace('.', '/')));
  }

  private int text(String text) throws IOException {
    int index = constant(ClassBytes.UTF8);
    new DataOutputStream(pool).writeUTF(text);
    return index;
  }

  /** Adds a constant, and returns its index. */
  private int constant(int tag, int... parts) throws IOException {
    pool.write(tag);
    write(pool, parts);
    return constants++;
  }

  /** Writes two bytes for each value. */
  private static void write(ByteArrayOutputStream to, int... values) throws IOException {
    for (int value : values) new DataOutputStream(to).writeShort(value);
  }
}
