package pawl;

import java.io.Serializable;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A class of actors as its callers see it: its name, methods and errors. */
final class ActorType {
  private static final Set<String> RESERVED = Set.of("activate", "deactivate", "equals", "hashCode", "toString");
  private static final ClassValue<ActorType> ALL = new ClassValue<>() {
    @Override
    protected ActorType computeValue(Class<?> c) {
      return new ActorType(c.asSubclass(Actor.class));
    }
  };

  final Class<? extends Actor> of;
  final String name;
  final boolean isWorkflow;
  final Backoff defaultPolicy;
  final boolean isUndoFunction;
  final Map<String, ActorMethod> methods = new TreeMap<>();
  private final Map<Class<?>, ActorMethod> byReference = new ConcurrentHashMap<>();

  static ActorType of(Class<? extends Actor> c) {
    return ALL.get(c);
  }

  private ActorType(Class<? extends Actor> of) {
    this.of = of;
    name = Shape.nameOf(of);
    isWorkflow = Workflow.class.isAssignableFrom(of);
    defaultPolicy = DefaultPolicies.of(of);
    isUndoFunction = UndoFunction.class.isAssignableFrom(of);
    for (Class<?> c = of; c != Actor.class && c != Workflow.class && c != UndoFunction.class; c = c.getSuperclass()) DroppedPublishers.checkClass(c);
    if (isUndoFunction) {
      methods.put(UndoFunction.METHOD, ActorMethod.of(this, UndoFunction.RUN));
      return;
    }
    // A method that is inherited from a class that is not public shows only as a bridge.
    for (Class<?> c = of; c != Actor.class; c = c.getSuperclass()) {
      var seen = new HashSet<String>();
      for (var m : c.getMethods()) {
        if (m.isSynthetic() || Modifier.isStatic(m.getModifiers()) || Shape.ofJdk(m.getDeclaringClass()) || RESERVED.contains(m.getName())) continue;
        if (!seen.add(m.getName())) throw new PawlError("bad_method", name + "." + m.getName() + " is overloaded: give each public method its own name");
        methods.computeIfAbsent(m.getName(), n -> ActorMethod.of(this, m));
      }
    }
    if (isWorkflow && methods.size() != 1) {
      throw new PawlError("bad_method", "the workflow " + name + " must have exactly one public method, but it has " + methods.keySet()
          + ": remove public from helpers. If other code needs to read the workflow's data, keep that data in an actor");
    }
  }

  ActorMethod named(String method) {
    var found = isWorkflow && method.equals(Workflow.METHOD) ? methods.values().iterator().next() : methods.get(method);
    if (found == null) throw new PawlError("no_method", name + " has no public method " + method);
    return found;
  }

  /** Returns the method of a reference such as Stock::take, whose serialized form has the name. */
  ActorMethod referred(Serializable reference) {
    var known = byReference.get(reference.getClass());
    if (known != null) return known;
    try {
      var describe = reference.getClass().getDeclaredMethod("writeReplace");
      describe.setAccessible(true);
      if (describe.invoke(reference) instanceof SerializedLambda l && l.getCapturedArgCount() == 0 && l.getImplMethodKind() != MethodHandleInfo.REF_invokeStatic) {
        return byReference.computeIfAbsent(reference.getClass(), c -> named(l.getImplMethodName()));
      }
    } catch (ReflectiveOperationException e) {
      // It is an object of an ordinary class.
    }
    throw new PawlError("bad_method", "Pawl needs a method reference here: write " + of.getSimpleName() + "::method, not a lambda. "
        + "To run other code as a step, use act");
  }

  /** Returns the subclass of Failure with a code, or null. It is in a throws, in the same top-level class, or in the same package. */
  Class<?> failure(String code) {
    var declared = methods.values().stream().flatMap(m -> m.errors().values().stream());
    return Stream.concat(Stream.concat(declared, Stream.of(of.getNestMembers())), Stream.of(code).flatMap(this::neighbour))
        .filter(c -> Failure.class.isAssignableFrom(c) && Shape.nameOf(c).equals(code)).findFirst().orElse(null);
  }

  /** Reports whether the code of a Failure is enough to find its class. */
  boolean finds(PawlException f) {
    return f.getClass() == Failure.class || f.problem != null || failure(f.code()) == f.getClass();
  }

  private Stream<Class<?>> neighbour(String simpleName) {
    try {
      String prefix = of.getPackageName().isEmpty() ? "" : of.getPackageName() + ".";
      return simpleName.matches("\\w+") ? Stream.of(Class.forName(prefix + simpleName, false, of.getClassLoader())) : Stream.empty();
    } catch (ClassNotFoundException | LinkageError e) {
      return Stream.empty();
    }
  }
}
