package pawl;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Awaits the unfinished work with which the code of an action, a transaction or an undo function ends.
 *
 * <p>For code without a result, Java accepts {@code bank::chargeAsync} and {@code key -> bank.chargeAsync(key)}, and drops their
 * results. An overload for futures would make the lambdas of all other actions ambiguous. So the interfaces of such code are Serializable,
 * which makes the compiler name the method behind each instance, and this class calls that method, or an {@link AwaitingCopy} of it.
 */
final class DroppedWork {
  /** Code that drops work. The handle runs it, and returns or awaits the work. It is null if there is an obstacle. */
  private record Source(String text, boolean isLazy, MethodHandle handle, Throwable obstacle) {
    static Optional<Source> of(String text, Class<?> dropped, Callable<MethodHandle> find) {
      try {
        return Optional.of(new Source(text, Publishers.isLazy(dropped), find.call(), null));
      } catch (Exception | LinkageError e) {
        return Optional.of(new Source(text, Publishers.isLazy(dropped), null, e));
      }
    }
  }

  /** For each class of code, once it was examined. */
  private static final ClassValue<AtomicReference<Optional<Source>>> SOURCES = new ClassValue<>() {
    @Override
    protected AtomicReference<Optional<Source>> computeValue(Class<?> type) {
      return new AtomicReference<>();
    }
  };

  private DroppedWork() {}

  /** Runs the method run of code that would drop work, and awaits that work. It returns false, and runs nothing, for any other code. */
  static boolean runAndAwait(Object code, Object... arguments) {
    DroppedPublishers.checkAction(code);
    Source source = SOURCES.get(code.getClass()).updateAndGet(known -> known != null ? known : sourceOf(code, arguments.length)).orElse(null);
    if (source == null) return false;
    if (source.handle == null) {
      String advice = source.isLazy ? "subscribe to it: wait for it, as with block()" : "wait for it, so its error would be lost: call join() or get()";
      throw new ActionFault(source.text + ", and Pawl cannot " + advice + " (" + source.obstacle + ")");
    }
    Stream<Object> captured = formOf(code).map(form -> IntStream.range(0, form.getCapturedArgCount()).mapToObj(form::getCapturedArg)).orElse(Stream.of(code));
    try {
      Futures.finish(source.handle.invokeWithArguments(Stream.concat(captured, Stream.of(arguments)).toArray()));
    } catch (Throwable e) {
      throw Unchecked.rethrow(e);
    }
    return true;
  }

  /** It is empty for a class that implements the interface itself, and in a module that is not open. */
  static Optional<SerializedLambda> formOf(Object code) {
    if (!code.getClass().isSynthetic()) return Optional.empty();
    try {
      var replace = code.getClass().getDeclaredMethod("writeReplace");
      return replace.trySetAccessible() && replace.invoke(code) instanceof SerializedLambda form ? Optional.of(form) : Optional.empty();
    } catch (ReflectiveOperationException noLambda) {
      return Optional.empty();
    }
  }

  private static Optional<Source> sourceOf(Object code, int parameters) {
    try {
      SerializedLambda form = formOf(code).orElse(null);
      if (form != null) return ofLambda(code, form);
      List<Method> runs = Stream.of(code.getClass().getMethods()).filter(m -> m.getName().equals("run") && m.getParameterCount() == parameters && !m.isBridge()).toList();
      return runs.size() != 1 ? Optional.empty() : ofBody(runs.get(0).getDeclaringClass(), "run", MethodType.methodType(void.class, runs.get(0).getParameterTypes()));
    } catch (ReflectiveOperationException | IOException | LinkageError | RuntimeException e) {
      Log.warn("Pawl cannot tell whether " + code.getClass().getName() + " drops a future or a publisher: wait for those, as with join() or block() (" + e + ")");
      return Optional.empty();
    }
  }

  private static Optional<Source> ofLambda(Object code, SerializedLambda form) throws ReflectiveOperationException, IOException {
    ClassLoader loader = code.getClass().getClassLoader();
    String name = form.getImplMethodName(), capturing = form.getCapturingClass().replace('/', '.');
    Class<?> owner = Class.forName(form.getImplClass().replace('/', '.'), false, loader);
    var type = MethodType.fromMethodDescriptorString(form.getImplMethodSignature(), loader);
    if (!Futures.isUnfinished(type.returnType())) return name.startsWith("lambda$") ? ofBody(owner, name, type) : Optional.empty();
    return Source.of(describe(capturing, type.returnType(), name), type.returnType(), () -> {
      var caller = MethodHandles.privateLookupIn(Class.forName(capturing, false, loader), MethodHandles.lookup());
      boolean isStatic = form.getImplMethodKind() == MethodHandleInfo.REF_invokeStatic;
      return (isStatic ? caller.findStatic(owner, name, type) : caller.findVirtual(owner, name, type)).asFixedArity();
    });
  }

  private static Optional<Source> ofBody(Class<?> owner, String name, MethodType type) throws IOException {
    for (MethodBody body : MethodBody.allOf(owner)) {
      if (!body.name().equals(name) || !body.descriptor().equals(type.descriptorString())) continue;
      var drops = body.drops().stream().filter(MethodBody.Drop::isLast).toList();
      if (drops.isEmpty()) break;
      var worst = drops.stream().filter(drop -> Publishers.isLazy(drop.type())).findFirst().orElse(drops.get(0));
      return Source.of(describe(body, worst), worst.type(), () -> AwaitingCopy.of(body, drops, MethodHandles.privateLookupIn(owner, MethodHandles.lookup())));
    }
    return Optional.empty();
  }

  static String describe(MethodBody body, MethodBody.Drop drop) {
    String method = body.name().replaceAll("^lambda\\$|\\$.*", "");
    return describe(body.owner.getName() + "." + method, drop.type(), drop.call().member().name());
  }

  private static String describe(String place, Class<?> type, String called) {
    return place + " drops the " + type.getSimpleName() + " of " + called;
  }
}
