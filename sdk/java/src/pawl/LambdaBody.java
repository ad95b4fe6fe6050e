package pawl;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The compiled body of a lambda without a result, for {@link Futures}. The body of {@code key -> call(key)} ends with the instructions
 * invoke, pop and return. A copy that ends with areturn returns the value of that call. Chapter 4 of the JVM specification has the format.
 */
final class LambdaBody {
  private static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7, METHOD = 10, INTERFACE_METHOD = 11;
  private static final int[] CONSTANT_SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2}; // by tag
  private static final int INVOKE_VIRTUAL = 0xb6, INVOKE_STATIC = 0xb8, INVOKE_INTERFACE = 0xb9;
  private static final int POP_RETURN = 0x57b1, NOP_ARETURN = 0x00b0;
  private static final int POOL = 10; // the offset of the first constant

  private final ByteBuffer file;
  private final int[] constants; // the offset of each
  private final int poolEnd;
  private final Map<String, Integer> classAttributes;
  private int code; // the offset of the lambda's attribute Code; 0 if the file lacks the lambda
  private int nameIndex;

  /** Returns null if the class has no file with that lambda. */
  static LambdaBody read(Class<?> owner, String name) throws IOException {
    try (var in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
      LambdaBody body = in == null ? null : new LambdaBody(in.readAllBytes(), name);
      return body == null || body.code == 0 ? null : body;
    }
  }

  private LambdaBody(byte[] bytes, String name) throws IOException {
    file = ByteBuffer.wrap(bytes).position(POOL - 2);
    constants = new int[file.getChar()];
    for (int i = 1; i < constants.length; i++) {
      constants[i] = file.position();
      int tag = file.get();
      if (tag >= CONSTANT_SIZES.length) throw new IOException("the class file has a constant of the unknown kind " + tag);
      skip(tag == UTF8 ? file.getChar() : CONSTANT_SIZES[tag]);
      if (tag == LONG || tag == DOUBLE) i++;
    }
    poolEnd = file.position();
    skip(6); // flags, class and superclass
    skip(2 * file.getChar()); // interfaces
    readMembers(null); // fields
    readMembers(name);
    classAttributes = readAttributes();
  }

  private void readMembers(String wanted) throws IOException {
    for (int left = file.getChar(); left > 0; left--) {
      int name = file.getChar(file.position() + 2);
      skip(6);
      var attributes = readAttributes();
      if (!text(name).equals(wanted)) continue;
      nameIndex = name;
      code = attributes.get("Code");
    }
  }

  /** Returns their offsets by their names. */
  private Map<String, Integer> readAttributes() throws IOException {
    var offsets = new HashMap<String, Integer>();
    for (int left = file.getChar(); left > 0; left--) {
      int at = file.position();
      offsets.put(text(file.getChar()), at);
      skip(file.getInt());
    }
    return offsets;
  }

  private void skip(int bytes) {
    file.position(file.position() + bytes);
  }

  private String text(int constant) throws IOException {
    return new DataInputStream(new ByteArrayInputStream(file.array(), constants[constant] + 1, file.limit())).readUTF();
  }

  /** Returns the offset of the last two bytes of the instructions. */
  private int ending() {
    return code + 14 + file.getInt(code + 10) - 2;
  }

  /** Returns the descriptor of the method whose result the body drops at its end, or null. */
  String droppedCall() throws IOException {
    int end = ending(), shortCall = file.get(end - 3) & 0xff;
    boolean ofInterface = (file.get(end - 5) & 0xff) == INVOKE_INTERFACE && file.get(end - 1) == 0;
    if (file.getChar(end) != POP_RETURN || !ofInterface && (shortCall < INVOKE_VIRTUAL || shortCall > INVOKE_STATIC)) return null;
    int method = file.getChar(ofInterface ? end - 4 : end - 2), tag = method < constants.length ? file.get(constants[method]) : 0;
    if (tag != METHOD && tag != INTERFACE_METHOD) return null;
    int nameAndType = file.getChar(constants[method] + 3);
    return text(file.getChar(constants[nameAndType] + 3));
  }

  /** Returns a copy of the body that returns that result. The verifier rejects the copy of a block that also ends elsewhere. */
  MethodHandle returningIt(Lookup owner, MethodType parameters) throws IOException, ReflectiveOperationException {
    MethodType type = parameters.changeReturnType(Object.class);
    file.putChar(ending(), (char) NOP_ARETURN);
    byte[] copy = classWithBody(owner.lookupClass().getName().replace('.', '/') + "$Awaited", type.toMethodDescriptorString());
    Lookup defined = owner.defineHiddenClass(copy, true, Lookup.ClassOption.NESTMATE);
    return defined.findStatic(defined.lookupClass(), text(nameIndex), type);
  }

  /** Returns a class file with the constants of this one, whose only method is static and has the body. */
  private byte[] classWithBody(String className, String descriptor) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    int added = constants.length; // the index of the first of three texts and two classes
    out.write(file.array(), 0, POOL - 2);
    out.writeShort(added + 5);
    out.write(file.array(), POOL, poolEnd - POOL);
    for (String text : new String[] {className, "java/lang/Object", descriptor}) {
      out.writeByte(UTF8);
      out.writeUTF(text);
    }
    for (int name : new int[] {added, added + 1}) {
      out.writeByte(CLASS);
      out.writeShort(name);
    }
    for (int value : new int[] {Modifier.FINAL, added + 3, added + 4, 0, 0, 1}) out.writeShort(value); // no interface, no field, one method
    for (int value : new int[] {Modifier.STATIC, nameIndex, added + 2}) out.writeShort(value);
    for (int attribute : new int[] {code, classAttributes.get("BootstrapMethods")}) { // the method's only one, and that of the class
      out.writeShort(1);
      out.write(file.array(), attribute, 6 + file.getInt(attribute + 2));
    }
    return bytes.toByteArray();
  }
}
