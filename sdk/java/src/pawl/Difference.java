package pawl;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.IntStream;

/** Finds the parts of a value that would not come back. */
final class Difference {
  /** Whether an encoder that runs foreign code reads its result back, and compares it with the value. */
  static final ThreadLocal<Boolean> COMPARING = ThreadLocal.withInitial(() -> true);

  private Difference() {}

  /** Throws a Mismatch with the path to the first difference between a value and its decoded copy. It compares all fields. */
  static void refuse(Object value, Object back) {
    if (value == back) return;
    if (value == null || back == null) throw changed(back);
    if (value instanceof Map<?, ?> a && back instanceof Map<?, ?> b) {
      if (a instanceof SortedMap && b instanceof SortedMap || !a.keySet().equals(b.keySet())) at(".keySet()", List.copyOf(a.keySet()), List.copyOf(b.keySet()));
      a.forEach((key, member) -> at("." + key, member, b.get(key)));
    } else if (value instanceof Set<?> a && back instanceof Set<?> b && !(b instanceof SortedSet)) {
      var rest = new ArrayList<Object>(b);
      if (a.size() != b.size()) throw changed(back);
      if (a.stream().allMatch(item -> item == null || Shape.ofJdk(item.getClass())) && a.equals(b)) return;
      for (Object item : a) rest.remove(IntStream.range(0, rest.size()).filter(i -> same(item, rest.get(i))).findFirst().orElseThrow(() -> changed(back)));
    } else if (value instanceof Collection<?> a && back instanceof Collection<?> b) {
      items(a.toArray(), b.toArray(), back);
    } else if (value instanceof Optional<?> a && back instanceof Optional<?> b) {
      refuse(a.orElse(null), b.orElse(null));
    } else if (Jackson.isNode(value.getClass())) {
      return; // it is its JSON
    } else if (value.getClass() != back.getClass()) {
      if (!value.equals(back)) throw new Mismatch(" is a " + value.getClass().getName() + ", and would come back as a " + back.getClass().getName());
    } else if (value.getClass().isArray()) {
      items(value, back, "another array");
    } else if (Shape.ofJdk(value.getClass()) || value instanceof Enum) {
      if (!value.equals(back) && !(value instanceof Number && value.toString().equals(back.toString()))) throw changed(back);
    } else {
      fields(value, back);
    }
  }

  private static void fields(Object value, Object back) {
    for (Class<?> c = value.getClass(); !Shape.ofJdk(c); c = c.getSuperclass()) {
      for (var field : c.getDeclaredFields()) {
        if (field.isSynthetic() || (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) != 0 || !field.trySetAccessible()) continue;
        at("." + field.getName(), Unchecked.call(() -> field.get(value)), Unchecked.call(() -> field.get(back)));
      }
    }
  }

  private static void items(Object a, Object b, Object back) {
    if (Array.getLength(a) != Array.getLength(b)) throw changed(back);
    if (a.getClass().componentType().isPrimitive() && Objects.deepEquals(a, b)) return;
    for (int i = 0; i < Array.getLength(a); i++) at("[" + i + "]", Array.get(a, i), Array.get(b, i));
  }

  private static boolean same(Object value, Object back) {
    try {
      refuse(value, back);
      return true;
    } catch (Mismatch e) {
      return false;
    }
  }

  private static void at(String name, Object value, Object back) {
    try {
      refuse(value, back);
    } catch (Mismatch e) {
      throw e.in(name);
    }
  }

  private static Mismatch changed(Object back) {
    return new Mismatch(" would come back as %.60s: let Jackson write and read it, as with @JsonProperty, or make it transient".formatted(back));
  }
}
