package pawl;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The exception of an action as it is recorded: its class, its message, its fields that are data, and its cause, which may be
 * null. Java's own serialization would refuse a class after most changes, and run code that the stored bytes select.
 */
record Thrown(String javaClass, String message, Map<String, String> fields, Sql sql, Thrown cause) {
  private static final int MAX_CAUSES = 8;
  private static final int FIELD_LIMIT = 64 << 10;
  static final boolean HAS_SQL = ModuleLayer.boot().findModule("java.sql").isPresent(); // a small runtime may lack it

  /** The fields of the JDK's classes cannot be read. Handlers depend on these two. */
  record Sql(String state, int vendorCode) {}

  /** Returns the field thrown of an error. */
  static Json encode(Throwable e, ClassLoader loader) {
    return Codec.of(Thrown.class).write("the exception", describe(e, loader, MAX_CAUSES));
  }

  /** It is empty if the error has no such field, or that of another language. */
  static Optional<Thrown> of(Message problem) {
    return in(problem, "thrown");
  }

  /** Returns the exception of the last attempt, in the error of an action whose attempts are spent. */
  static Optional<Thrown> ofLastTry(Message problem) {
    return in(problem, "last_thrown");
  }

  private static Optional<Thrown> in(Message problem, String member) {
    return Optional.ofNullable(problem.<Json>get(member)).filter(json -> json.tree() instanceof Map<?, ?> members && members.containsKey("javaClass"))
        .map(json -> Codec.of(Thrown.class).read("the exception", json));
  }

  /** A class that does not work without its lost fields is recorded as its nearest superclass that does. */
  private static Thrown describe(Throwable e, ClassLoader loader, int causes) {
    Thrown cause = causes == 0 || e.getCause() == null ? null : describe(e.getCause(), loader, causes - 1);
    Sql sql = HAS_SQL && e instanceof SQLException s ? new Sql(s.getSQLState(), s.getErrorCode()) : null;
    var fields = new TreeMap<String, String>();
    Errors.eachField(e, (field, codec) -> {
      String text = Recorded.text(codec.write(field.getName(), Unchecked.call(() -> field.get(e))));
      if (text.length() <= FIELD_LIMIT) fields.put(field.getName(), text);
    });
    String message = ownMessage(e);
    for (Class<?> c = e.getClass(); ; c = c.getSuperclass()) {
      var described = new Thrown(c.getName(), message == null ? null : Errors.cut(message), fields, sql, cause);
      if (c == Throwable.class || described.restore(loader).isPresent()) return described;
    }
  }

  /** Returns the message without the additions of a library's getMessage, which the restored exception makes again. */
  private static String ownMessage(Throwable e) {
    Class<?> top = e.getClass();
    if (Shape.ofJdk(top)) return e.getMessage();
    while (!Shape.ofJdk(top.getSuperclass())) top = top.getSuperclass();
    try {
      return (String) MethodHandles.privateLookupIn(top, MethodHandles.lookup())
          .findSpecial(top.getSuperclass(), "getMessage", MethodType.methodType(String.class), top).invoke(e);
    } catch (Throwable closedModule) {
      return e.getMessage();
    }
  }

  /** Makes the exception again. The result is empty if its class is gone, or cannot describe itself with these fields. */
  Optional<Throwable> restore(ClassLoader loader) {
    try {
      Class<? extends Throwable> type = Class.forName(javaClass, false, loader).asSubclass(Throwable.class);
      Throwable e = sql == null ? Errors.blank(type, message)
          : (Throwable) Errors.inherited(type, SQLException.class.getConstructor(String.class, String.class, int.class)).newInstance(message, sql.state, sql.vendorCode);
      Errors.eachField(e, (field, codec) -> {
        if (fields.containsKey(field.getName())) Unchecked.set(field, e, codec.read(field.getName(), Recorded.parse(fields.get(field.getName()))));
      });
      restoreCause(e, loader);
      e.getMessage(); // it may throw
      return Optional.of(e);
    } catch (Exception | LinkageError unfit) {
      return Optional.empty();
    }
  }

  /** Returns the recorded class if it exists, and is the subclass of Failure with a code. */
  Optional<Class<?>> failureClass(String code, ClassLoader loader) {
    try {
      Class<?> type = Class.forName(javaClass, false, loader);
      return type != Failure.class && Failure.class.isAssignableFrom(type) && Shape.nameOf(type).equals(code) ? Optional.of(type) : Optional.empty();
    } catch (ClassNotFoundException | LinkageError gone) {
      return Optional.empty();
    }
  }

  void restoreCause(Throwable of, ClassLoader loader) {
    if (cause != null && of.getCause() == null) cause.restore(loader).ifPresent(of::initCause);
  }
}
