package pawl;

import java.io.IOException;
import java.io.Serializable;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Awaits the future that the code of an action returns.
 *
 * <p>For an action without a result, Java accepts {@code bank::chargeAsync} and {@code key -> bank.chargeAsync(key)}, and drops their
 * futures. An overload for futures would make the lambdas of all other actions ambiguous. So the interfaces of such code are Serializable,
 * which makes the compiler name the method behind each instance, and this class calls that method itself.
 */
final class Futures {
  /** For each class of code, once it was examined: the method that returns its future. */
  private static final ClassValue<AtomicReference<Optional<MethodHandle>>> SOURCES = new ClassValue<>() {
    @Override
    protected AtomicReference<Optional<MethodHandle>> computeValue(Class<?> type) {
      return new AtomicReference<>();
    }
  };

  private Futures() {}

  /** Returns the value of a future, and any other value as it is. An interrupt cancels the future. */
  static Object awaited(Object value) throws InterruptedException {
    if (!(value instanceof CompletionStage<?> stage)) return value;
    CompletableFuture<?> future = stage.toCompletableFuture();
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw Unchecked.rethrow(e.getCause());
    } catch (InterruptedException e) {
      future.cancel(true);
      throw e;
    }
  }

  /** In edition 2, runs code that would drop a future, and awaits that future. It returns false, and runs nothing, for any other code. */
  static boolean runIfAsync(Serializable code, Object... arguments) {
    if (!Context.get().run().type().inEdition2()) return false;
    var source = SOURCES.get(code.getClass()).updateAndGet(known -> known != null ? known : formOf(code).flatMap(form -> sourceOf(code, form)));
    if (source.isEmpty()) return false;
    SerializedLambda form = formOf(code).orElseThrow();
    Stream<Object> captured = IntStream.range(0, form.getCapturedArgCount()).mapToObj(form::getCapturedArg);
    try {
      awaited(source.get().invokeWithArguments(Stream.concat(captured, Stream.of(arguments)).toArray()));
    } catch (Throwable e) {
      throw Unchecked.rethrow(e);
    }
    return true;
  }

  /** It is empty for a class that implements the interface itself, and in a module that is not open. */
  private static Optional<SerializedLambda> formOf(Serializable code) {
    try {
      var replace = code.getClass().getDeclaredMethod("writeReplace");
      return replace.trySetAccessible() && replace.invoke(code) instanceof SerializedLambda form ? Optional.of(form) : Optional.empty();
    } catch (ReflectiveOperationException noLambda) {
      return Optional.empty();
    }
  }

  private static Optional<MethodHandle> sourceOf(Serializable code, SerializedLambda form) {
    ClassLoader loader = code.getClass().getClassLoader();
    String name = form.getImplMethodName();
    try {
      Class<?> owner = Class.forName(form.getImplClass().replace('/', '.'), false, loader);
      var caller = MethodHandles.privateLookupIn(Class.forName(form.getCapturingClass().replace('/', '.'), false, loader), MethodHandles.lookup());
      var type = MethodType.fromMethodDescriptorString(form.getImplMethodSignature(), loader);
      boolean isStatic = form.getImplMethodKind() == MethodHandleInfo.REF_invokeStatic;
      if (isFuture(type)) return Optional.of((isStatic ? caller.findStatic(owner, name, type) : caller.findVirtual(owner, name, type)).asFixedArity());
      LambdaBody body = name.startsWith("lambda$") ? LambdaBody.read(owner, name) : null;
      String dropped = body == null ? null : body.droppedCall();
      if (dropped == null || !isFuture(MethodType.fromMethodDescriptorString(dropped, loader))) return Optional.empty();
      return Optional.of(body.returningIt(caller, isStatic ? type : type.insertParameterTypes(0, owner)));
    } catch (ReflectiveOperationException | IOException | LinkageError | TypeNotPresentException e) {
      Log.warn("Pawl cannot await a future that an action of " + form.getCapturingClass() + " drops: call join() on that future (" + e + ")");
      return Optional.empty();
    }
  }

  private static boolean isFuture(MethodType type) {
    return CompletionStage.class.isAssignableFrom(type.returnType());
  }
}
