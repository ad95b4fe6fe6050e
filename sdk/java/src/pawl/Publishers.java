package pawl;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Subscribes to the values of reactive libraries, which do nothing before that. It knows them by name, so the SDK depends on none. */
final class Publishers {
  private static final String[] LAZY = {
    "java.util.concurrent.Flow$Publisher", "org.reactivestreams.Publisher", "io.smallrye.mutiny.Uni",
    "io.reactivex.Single", "io.reactivex.Maybe", "io.reactivex.Completable", "io.reactivex.Observable",
    "io.reactivex.rxjava3.core.Single", "io.reactivex.rxjava3.core.Maybe", "io.reactivex.rxjava3.core.Completable", "io.reactivex.rxjava3.core.Observable",
  };

  private static final Pattern ONLY_LAZY = Pattern.compile(
      "reactor\\.core\\.publisher\\.(Mono|Flux)|io\\.smallrye\\.mutiny\\.Multi|io\\.reactivex(\\.rxjava3\\.core)?\\.Flowable");

  private Publishers() {}

  /** Reports whether a type is one of the libraries' own, and no subclass, which may also be a builder or a subscriber. */
  static boolean isOnlyLazy(Class<?> type) {
    return Stream.of(LAZY).anyMatch(type.getName()::equals) || ONLY_LAZY.matcher(type.getName()).matches();
  }

  static boolean isLazy(Class<?> type) {
    return supertype(type, LAZY).isPresent();
  }

  /** Returns the type, or the first of its classes and interfaces, that has one of the names. */
  static Optional<Class<?>> supertype(Class<?> type, String... names) {
    if (Stream.of(names).anyMatch(type.getName()::equals)) return Optional.of(type);
    Stream<Class<?>> parents = Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return parents.flatMap(parent -> supertype(parent, names).stream()).findFirst();
  }

  /** Returns a future for the end of the work, whose items are dropped. Canceling it cancels the subscription. */
  static Future<?> subscribe(Object work) throws ReflectiveOperationException {
    Class<?> type = supertype(work.getClass(), LAZY).orElseThrow();
    return switch (type.getSimpleName()) {
      case "Publisher" -> drain(type, work);
      case "Uni" -> subscribe(type.getMethod("toMulti").invoke(work));
      case "Observable" -> subscribe(type.getMethod("ignoreElements").invoke(work));
      default -> subscribe(type.getMethod("toFlowable").invoke(work));
    };
  }

  /** The interfaces of Flow and of Reactive Streams differ only in their packages. */
  private static Future<?> drain(Class<?> type, Object publisher) throws ReflectiveOperationException {
    Class<?> subscriber = Class.forName(type.getName().replace("Publisher", "Subscriber"), false, type.getClassLoader());
    var end = new CompletableFuture<Void>();
    InvocationHandler signals = (self, method, arguments) -> switch (method.getName()) {
      case "onSubscribe" -> {
        Class<?> subscription = method.getParameterTypes()[0];
        end.whenComplete((none, error) -> {
          if (end.isCancelled()) Unchecked.call(() -> subscription.getMethod("cancel").invoke(arguments[0]));
        });
        yield Unchecked.call(() -> subscription.getMethod("request", long.class).invoke(arguments[0], Long.MAX_VALUE));
      }
      case "onNext" -> null;
      case "onError" -> end.completeExceptionally((Throwable) arguments[0]);
      case "onComplete" -> end.complete(null);
      case "equals" -> self == arguments[0];
      default -> method.invoke(end, arguments); // hashCode and toString
    };
    type.getMethod("subscribe", subscriber).invoke(publisher, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {subscriber}, signals));
    return end;
  }
}
