package pawl;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The indexes that a class declares, as its description has them. */
final class Indexes {
  private Indexes() {}

  /** Returns the declarations, or null if there are none. It gets the values of the cells of a new object, or null. */
  static List<Object> described(Layout layout, List<java.lang.reflect.Field> fields, Json[] blank) {
    var all = new ArrayList<Object>();
    for (var field : fields) {
      for (Indexed index : field.getAnnotationsByType(Indexed.class)) {
        if (index.fields().length > 0) {
          throw new PawlError("bad_method", "@Indexed on " + layout.type.name + "." + field.getName() + " names fields: move it to the class");
        }
        all.add(index.where().length == 0 ? field.getName() : described(layout, List.of(field.getName()), index.where(), blank));
      }
    }
    Stream.<Class<?>>iterate(layout.type.of, Objects::nonNull, Class::getSuperclass).flatMap(c -> Stream.of(c.getDeclaredAnnotationsByType(Indexed.class)))
        .forEach(index -> all.add(described(layout, List.of(index.fields()), index.where(), blank)));
    return all.isEmpty() ? null : all;
  }

  private static Message described(Layout layout, List<String> fields, String[] conditions, Json[] blank) {
    var where = new Message();
    for (String condition : conditions) {
      String[] parts = condition.split("=", 2);
      var cell = layout.cells.stream().filter(c -> parts.length == 2 && c.name().equals(parts[0].strip())).findFirst().orElseThrow(
          () -> new PawlError("bad_method", "@Indexed of " + layout.type.name + " has the condition " + condition + ": write FIELD=VALUE, with a field of the class"));
      where.with(cell.name(), valueOf(cell, parts[1].strip()));
    }
    var first = new Message();
    for (int i = 0; blank != null && i < blank.length; i++) {
      String name = layout.cells.get(i).name();
      if (fields.contains(name) || where.has(name)) first.with(name, blank[i]);
    }
    return new Message(Map.of("fields", fields, "where", where, "first", first));
  }

  /** Reads the value of a condition as JSON if that fits its field, and else as a string. */
  private static Json valueOf(Layout.Cell cell, String text) {
    try {
      if (text.matches("null|true|false|-?\\d+(\\.\\d+)?|\".*\"")) return cell.codec().write(cell.path(), cell.codec().read(cell.path(), new Json(text)));
    } catch (PawlError e) {
      // a string may look like a number
    }
    return cell.codec().write(cell.path(), cell.codec().read(cell.path(), Json.of(text)));
  }
}
