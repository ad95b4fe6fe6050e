package pawl;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The conversions between the versions of an actor's state. The engine decides when they run, and applies their results. */
final class Conversions {
  private record Step(Method method, List<String> reads, Codec old, Codec converted) {}

  private final Layout layout;
  private final TreeMap<Integer, Step> byVersion = new TreeMap<>();

  /** Throws a PawlError for a mistake. */
  Conversions(Layout layout) {
    this.layout = layout;
    for (Class<?> c = layout.type.of; c != Actor.class; c = c.getSuperclass()) {
      for (var m : c.getDeclaredMethods()) if (m.isAnnotationPresent(Conversion.class)) add(m);
    }
  }

  private void add(Method m) {
    String path = layout.type.name + "." + m.getName();
    boolean fits = Modifier.isStatic(m.getModifiers()) && m.getParameterCount() == 1 && !Shape.ofJdk(m.getParameterTypes()[0]) && !Shape.ofJdk(m.getReturnType());
    if (!fits || !m.trySetAccessible()) {
      throw new PawlError("bad_method", "the conversion " + path + " must be static, take a record of the fields that it reads, and return a record of the new ones");
    }
    Shape old = shapeOf(m.getGenericParameterTypes()[0]);
    var reads = old.fields().stream().map(f -> f.isAnnotationPresent(Was.class) ? f.getAnnotation(Was.class).value() : f.getName()).toList();
    var step = new Step(m, reads, Codec.ofField(old, path), Codec.ofField(shapeOf(m.getGenericReturnType()), path));
    int to = m.getAnnotation(Conversion.class).to();
    if (byVersion.put(to, step) != null) {
      throw new PawlError("bad_method", layout.type.name + " has two conversions to version " + to + ": join them, or give the later one the next version");
    }
  }

  private Shape shapeOf(Type type) {
    return Shape.of(layout.type.of).resolve(type);
  }

  /** Returns the fields of the description of the class. */
  Message described() {
    var declared = layout.type.of.getAnnotation(StateVersion.class);
    return new Message()
        .with("conversions", byVersion.isEmpty() ? null : List.copyOf(byVersion.keySet()))
        .with("state_version", declared == null ? null : declared.value());
  }

  /** Returns the answer to a message convert. It runs code of the application. The layout is null if its check has ended. */
  static Message answer(Layout layout, Message convert) {
    var answer = Message.of("converted").with("run", convert.number("run"));
    String error;
    try {
      answer.with(layout.conversions.convert((int) convert.number("state_version"), convert.get("state"))).line(); // it may be too large
      return answer;
    } catch (InvocationTargetException e) {
      error = e.getCause().toString();
    } catch (PawlError e) {
      error = Mismatch.withoutValues(e.getMessage());
    } catch (Exception | Error e) { // the engine waits for an answer
      error = e.toString();
    }
    return Message.of("converted").with("run", convert.number("run")).with("error", new Message().with("message", error.substring(0, Math.min(error.length(), 2000))));
  }

  private Message convert(int to, Map<String, Json> state) throws ReflectiveOperationException {
    Step step = byVersion.get(to);
    var read = new LinkedHashMap<String, Object>();
    for (String name : step.reads) if (state.containsKey(name)) read.put(name, state.get(name).tree());
    Object result = step.method.invoke(null, decodeWhole(step.old, Json.of(read, true)));
    if (!(step.converted.write("the result", result).tree() instanceof Map<?, ?> fields)) throw new PawlError("bad_state", "it must return a record of the new fields");
    var set = new Message();
    var unset = new ArrayList<String>();
    var after = new HashMap<>(state);
    after.keySet().removeAll(read.keySet());
    for (var field : fields.entrySet()) {
      String name = (String) field.getKey();
      refuseCollection(name);
      if (field.getValue() == null && !Json.NULL.equals(state.get(name))) unset.add(name); // a stored null stays one
      else after.put(name, set.with(name, Json.of(field.getValue(), true)).get(name));
    }
    if (to == byVersion.lastKey()) { // the command that converts all actors makes no object, which would try them
      for (var cell : layout.cells) if (after.containsKey(cell.name())) cell.codec().read(cell.path(), after.get(cell.name()));
    }
    return new Message().with("reads", List.copyOf(read.keySet())).with("set", set).with("unset", unset);
  }

  private static Object decodeWhole(Codec codec, Json recorded) {
    var lacks = codec.lacks(recorded, path -> false);
    if (!lacks.isEmpty()) throw new PawlError("bad_state", "state." + lacks.getFirst().path() + " would be lost: add it to the record of the parameter");
    return codec.read("state", recorded);
  }

  private void refuseCollection(String name) {
    var collections = Stream.concat(layout.maps.stream().map(Layout.MapCell::field), layout.logs.stream().map(Layout.LogCell::field));
    if (collections.anyMatch(f -> f.getName().equals(name))) throw new PawlError("bad_state", "it returns " + name + ", but can only return fields with a single value");
  }
}
