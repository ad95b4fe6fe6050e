package pawl;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The constants and the methods in the file of a class. Chapter 4 of the JVM specification has the format. */
final class ClassBytes {
  static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7, FIELD = 9, METHOD = 10, INTERFACE_METHOD = 11, NAME_AND_TYPE = 12;
  static final int POOL = 10; // the offset of the first constant
  private static final int[] CONSTANT_SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2}; // by tag

  /** A field or a method that an instruction names. The name of its owner has slashes. */
  record Member(String owner, String name, String descriptor) {
    /** Reports whether a pattern matches the start of a text such as java/lang/Thread.sleep(J)V. */
    boolean matches(Pattern pattern) {
      return pattern.matcher(owner + "." + name + descriptor).lookingAt();
    }
  }

  final Class<?> of;
  final ByteBuffer bytes;
  final int[] constants; // the offset of each
  final int poolEnd;
  final Map<String, Integer> attributes;
  private final List<MethodBody> bodies = new ArrayList<>();

  /** Returns the methods that have code; none if the class has no file. */
  static List<MethodBody> bodiesOf(Class<?> owner) throws IOException {
    try (var in = owner.getResourceAsStream("/" + owner.getName().replace('.', '/') + ".class")) {
      return in == null ? List.of() : new ClassBytes(owner, in.readAllBytes()).bodies;
    }
  }

  private ClassBytes(Class<?> of, byte[] file) throws IOException {
    this.of = of;
    bytes = ByteBuffer.wrap(file).position(POOL - 2);
    constants = new int[bytes.getChar()];
    for (int i = 1; i < constants.length; i++) {
      constants[i] = bytes.position();
      int tag = bytes.get();
      if (tag >= CONSTANT_SIZES.length) throw new IOException("the class file has a constant of the unknown kind " + tag);
      skip(tag == UTF8 ? bytes.getChar() : CONSTANT_SIZES[tag]);
      if (tag == LONG || tag == DOUBLE) i++;
    }
    poolEnd = bytes.position();
    skip(6); // flags, class and superclass
    skip(2 * bytes.getChar()); // interfaces
    readMembers(); // fields
    readMembers();
    attributes = readAttributes();
  }

  private void readMembers() {
    for (int left = bytes.getChar(); left > 0; left--) {
      int flags = bytes.getChar(), name = bytes.getChar(), descriptor = bytes.getChar();
      Integer code = readAttributes().get("Code");
      if (code != null) bodies.add(new MethodBody(this, flags, text(name), text(descriptor), code));
    }
  }

  /** Returns their offsets by their names. */
  private Map<String, Integer> readAttributes() {
    var offsets = new HashMap<String, Integer>();
    for (int left = bytes.getChar(); left > 0; left--) {
      int at = bytes.position();
      offsets.put(text(bytes.getChar()), at);
      skip(bytes.getInt());
    }
    return offsets;
  }

  private void skip(int count) {
    bytes.position(bytes.position() + count);
  }

  /** Returns the field or method that the instruction at an offset names. */
  Member memberAt(int instruction) {
    return member(bytes.getChar(instruction + 1));
  }

  String descriptorAt(int instruction) {
    return text(part(part(bytes.getChar(instruction + 1), 1), 1));
  }

  /** Returns the method behind the lambda that an invokedynamic creates, or null if it creates no lambda. */
  Member lambdaAt(int instruction) {
    int entry = attributes.get("BootstrapMethods") + 8;
    for (int left = part(bytes.getChar(instruction + 1), 0); left > 0; left--) entry += 4 + 2 * bytes.getChar(entry + 2);
    return handleAt(entry).owner().equals("java/lang/invoke/LambdaMetafactory") ? handleAt(entry + 6) : null; // the second argument
  }

  private Member handleAt(int offset) {
    return member(bytes.getChar(constants[bytes.getChar(offset)] + 2));
  }

  /** Returns the name of the source file, or else that of the class. */
  String sourceFile() {
    return attributes.containsKey("SourceFile") ? text(bytes.getChar(attributes.get("SourceFile") + 6)) : of.getName();
  }

  /** Returns the offsets of the attributes whose count stands at an offset. */
  Map<String, Integer> attributesAt(int offset) {
    bytes.position(offset);
    return readAttributes();
  }

  private Member member(int member) {
    int nameAndType = part(member, 1);
    return new Member(text(part(part(member, 0), 0)), text(part(nameAndType, 0)), text(part(nameAndType, 1)));
  }

  private int part(int constant, int index) {
    return bytes.getChar(constants[constant] + 1 + 2 * index);
  }

  private String text(int constant) {
    return Unchecked.call(() -> new DataInputStream(new ByteArrayInputStream(bytes.array(), constants[constant] + 1, bytes.limit())).readUTF());
  }
}
