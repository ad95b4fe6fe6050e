package pawl;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/** Converts exceptions to the errors of the protocol, and back. */
final class Errors {
  /** The recorded errors with which a database has refused the data of a transaction. They are no bugs. */
  static final Set<Throwable> REJECTIONS = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The errors of actions that code may catch, and that park the invocation if they escape. */
  static final Set<Throwable> UNDECLARED = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The errors parked of the requests that the actions of workflows have made with a key. Such a request stays open. */
  static final Set<Throwable> OF_PARKED_RUN = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private static final Set<String> MISTAKES = Set.of(
      "bad_payload", "too_large", "bad_method", "no_method", "read_only", "tail_misuse", "not_in_method", "key_reused", "other_group");
  private static final int TEXT_LIMIT = 64 << 10;
  private static final int DETAIL_LIMIT = 4 << 20;

  /** Constructors that run only that of Throwable, since an error's own may have any parameters. */
  private static final ClassValue<Constructor<?>> BLANKS = new ClassValue<>() {
    @Override
    protected Constructor<?> computeValue(Class<?> type) {
      return Unchecked.call(() -> inherited(type, Throwable.class.getConstructor(String.class)));
    }
  };

  /** The exceptions of actions that may have happened. */
  private static final Set<Throwable> DOUBTED = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private Errors() {}

  /** Returns a constructor of a type that runs only one of a superclass. */
  static Constructor<?> inherited(Class<?> type, Constructor<?> ofSuperclass) throws ReflectiveOperationException {
    Class<?> factory = Class.forName("sun.reflect.ReflectionFactory"); // the JDK exports it for this purpose
    return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
        .invoke(factory.getMethod("getReflectionFactory").invoke(null), type.asSubclass(ofSuperclass.getDeclaringClass()), ofSuperclass);
  }

  /** Returns an exception whose own fields are not set. */
  static Throwable blank(Class<?> type, String message) {
    return (Throwable) Unchecked.call(() -> BLANKS.get(type).newInstance(message));
  }

  static boolean doubted(Throwable e) {
    return DOUBTED.contains(e);
  }

  static <E extends Throwable> E inDoubt(E e, boolean unknown) {
    if (unknown) DOUBTED.add(e);
    else DOUBTED.remove(e);
    return e;
  }

  /** Returns the cause of a future's exception if that means something to Pawl, and otherwise the exception. The method may be null. */
  static Throwable unwrapped(Throwable e, ActorMethod method) {
    Throwable cause = e;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException) && cause.getCause() != null) cause = cause.getCause();
    boolean known = cause instanceof PawlException || cause instanceof InDoubt || cause instanceof Retry || cause instanceof InterruptedException || method != null && method.declared(cause) != null;
    return known ? cause : e;
  }

  /** Returns the fields of an end for an exception. The method may be null. */
  static Message ending(Throwable e, ActorMethod method) {
    if (e instanceof Retry retry) return again(e).with("after", retry.after != null ? retry.after : HttpAnswer.retryAfter(e));
    if (e instanceof InDoubt doubt) { // with a stack it would be a panic
      return new Message().with("error", problem(e, e.getMessage()).with("undeclared", doubt.undeclared ? Boolean.TRUE : null)
          .with("unconfirmed", doubt.unconfirmed ? Boolean.TRUE : null));
    }
    if (e instanceof PawlException failure && failure.problem != null) return new Message().with("error", failure.problem);
    Class<?> declared = method == null ? null : method.declared(e);
    if (declared == null && !(e instanceof Failure)) {
      if (REJECTIONS.contains(e instanceof CompletionException ? e.getCause() : e)) return new Message().with("error", problem(e, e.toString()));
      var stack = new StringWriter();
      e.printStackTrace(new PrintWriter(stack));
      return new Message().with("error", problem(e, e.toString()).with("stack", cut(stack.toString())));
    }
    boolean own = declared == null || e instanceof Failure && method.owner().failure(Shape.nameOf(e.getClass())) == e.getClass();
    String code = Shape.nameOf(own ? e.getClass() : declared);
    return new Message().with("error", problem(e, Objects.toString(e.getMessage(), code)).with("code", code).with("detail", detail(e)).with("thrown", own ? distant((Failure) e) : null));
  }

  /** Returns the record of a Failure whose class the running actor cannot find by its code, and otherwise null. */
  private static Json distant(Failure f) {
    Run run = Context.get().run();
    return run == null || run.type().finds(f) ? null : Thrown.encode(f, run.type().of.getClassLoader());
  }

  static Message again(Throwable e) {
    return new Message().with("error", problem(e, e instanceof Retry ? e.getMessage() : e.toString())).with("retry", true);
  }

  private static Message problem(Throwable e, String message) {
    boolean undeclared = UNDECLARED.contains(e instanceof CompletionException ? e.getCause() : e);
    return new Message().with("message", cut(message)).with("unknown", doubted(e) ? Boolean.TRUE : null).with("undeclared", undeclared ? Boolean.TRUE : null);
  }

  static String cut(String text) {
    return text.substring(0, Math.min(text.length(), TEXT_LIMIT));
  }

  private static Message detail(Throwable e) {
    var detail = new Message();
    eachField(e, (field, codec) -> detail.with(field.getName(), codec.write("detail", Unchecked.call(() -> field.get(e)))));
    int length = detail.members().values().stream().mapToInt(v -> v instanceof Json json ? json.text().length() : 0).sum();
    return detail.members().isEmpty() || length > DETAIL_LIMIT ? null : detail;
  }

  /** Returns the exception for an error. Its class is the recorded one, or one that the callee, which may be null, or the running actor knows. */
  static Exception exception(Message problem, ActorMethod callee) {
    return inDoubt(Sources.note(make(problem, callee), problem), problem.has("unknown"));
  }

  /** Returns the error of an answer. A checked exception of the callee, which may be null, becomes a Failure with its code. */
  static PawlException failure(Message problem, ActorMethod callee) {
    return exception(problem, callee) instanceof PawlException known ? known : inDoubt(Sources.note(new Failure(problem), problem), problem.has("unknown"));
  }

  /** Returns the exception that the code gets for an error: one in doubt is no Failure. The callee may be null. */
  static Exception forCode(Exception e, ActorMethod callee) {
    Run run = Context.get().run();
    ActorType type = run != null ? run.type() : callee == null ? null : callee.owner();
    boolean bare = e instanceof PawlException f && f.problem != null && f.code().isEmpty() && !f.problem.has("stack") && !f.problem.has("thrown");
    return bare && doubted(e) && type != null ? new InDoubt(((PawlException) e).problem, type) : e;
  }

  /** Reports whether an error is one of Pawl that only a change of the code ends. */
  static boolean isMistake(Throwable e) {
    return (e instanceof PawlError || e instanceof RejectedEvents) && e instanceof PawlException error && MISTAKES.contains(error.code());
  }

  private static Exception make(Message problem, ActorMethod callee) {
    String code = problem.text("code");
    if (problem.has("pawl")) return code.equals(Expired.CODE) ? new Expired(problem.text("message")) : new PawlError(code, problem.text("message"));
    if (code.isEmpty()) return new Unexpected(problem);
    Run run = Context.get().run();
    ActorType near = callee != null ? callee.owner() : run == null ? null : run.type();
    Class<?> type = near == null ? null : Thrown.of(problem).flatMap(thrown -> thrown.failureClass(code, near.of.getClassLoader())).orElse(null);
    if (type == null && callee != null) type = callee.error(code);
    if (type == null && run != null) type = run.type().failure(code);
    if (type == null || Modifier.isAbstract(type.getModifiers())) return new Failure(problem);
    var e = (Exception) blank(type, problem.text("message"));
    if (problem.get("detail") instanceof Json json && json.text().startsWith("{")) {
      var in = new JsonReader(json.text());
      var detail = in.object(name -> in.raw());
      eachField(e, (field, codec) -> Unchecked.set(field, e, codec.read("detail", detail.get(field.getName()))));
    }
    return e;
  }

  static void eachField(Throwable e, BiConsumer<Field, Codec> visit) {
    var shape = Shape.of(e.getClass());
    for (var field : shape.fields()) {
      try {
        visit.accept(field, Codec.of(shape.resolve(field.getGenericType()), "detail"));
      } catch (RuntimeException | LinkageError notData) {
        // Code and message are of use without this field.
      }
    }
  }
}
