package pawl;

import java.io.IOException;
import java.lang.invoke.SerializedLambda;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Refuses code that drops a publisher to which {@link DroppedWork} does not subscribe, since that work would never run. */
final class DroppedPublishers {
  private static final String ADVICE = ", which does nothing without a subscriber: wait for it inside an action, as with block()";

  /** For each class of an action's code, once it was examined. */
  private static final ClassValue<AtomicReference<Optional<String>>> FAULTS = new ClassValue<>() {
    @Override
    protected AtomicReference<Optional<String>> computeValue(Class<?> type) {
      return new AtomicReference<>();
    }
  };

  private DroppedPublishers() {}

  /** Examines all methods of an actor, a workflow or an undo function. */
  static void checkClass(Class<?> owner) {
    faultIn(bodiesOf(owner)).ifPresent(text -> {
      throw new PawlError("bad_method", text);
    });
  }

  /** Examines the code of an action before it runs, with the methods of its class that it uses. */
  static void checkAction(Object code) {
    FAULTS.get(code.getClass()).updateAndGet(known -> known != null ? known : faultIn(reachedBy(code))).ifPresent(text -> {
      throw new ActionFault(text);
    });
  }

  /** Returns the first drop that is surely wrong. It logs those of other publishers, which may be builders that return themselves. */
  private static Optional<String> faultIn(List<MethodBody> bodies) {
    for (MethodBody body : bodies) {
      for (var drop : body.drops()) {
        if (!Publishers.isLazy(drop.type()) || drop.isLast() && isAction(body)) continue;
        String text = DroppedWork.describe(body, drop) + ADVICE;
        if (Publishers.isOnlyLazy(drop.type())) return Optional.of(text + ". If that is meant, assign it to a variable");
        Misuse.logOnce(text, text);
      }
    }
    return Optional.empty();
  }

  /** The name of a Serializable lambda has a hash. */
  private static boolean isAction(MethodBody body) {
    boolean runIsAction = !Actor.class.isAssignableFrom(body.owner) || UndoFunction.class.isAssignableFrom(body.owner);
    return body.name().matches("lambda\\$.+\\$\\p{XDigit}+\\$\\d+") || runIsAction && body.name().equals("run");
  }

  private static List<MethodBody> reachedBy(Object code) {
    SerializedLambda form = DroppedWork.formOf(code).orElse(null);
    List<MethodBody> all = form == null ? bodiesOf(code.getClass()) : bodiesOf(form, code.getClass().getClassLoader());
    var reached = new ArrayList<>(all.stream()
        .filter(body -> form == null ? body.name().equals("run") : is(body, form.getImplMethodName(), form.getImplMethodSignature())).toList());
    for (int i = 0; i < reached.size(); i++) {
      reached.addAll(usedBy(reached.get(i), all).filter(body -> !reached.contains(body)).distinct().toList());
    }
    return reached;
  }

  private static Stream<MethodBody> usedBy(MethodBody user, List<MethodBody> all) {
    String owner = user.owner.getName().replace('.', '/');
    return user.instructions.stream().filter(i -> i.isCall() || i.isLambda()).map(Instruction::member).filter(used -> used.owner().equals(owner))
        .flatMap(used -> all.stream().filter(body -> is(body, used.name(), used.descriptor())));
  }

  private static boolean is(MethodBody body, String name, String descriptor) {
    return body.name().equals(name) && body.descriptor().equals(descriptor);
  }

  private static List<MethodBody> bodiesOf(SerializedLambda form, ClassLoader loader) {
    try {
      return bodiesOf(Class.forName(form.getImplClass().replace('/', '.'), false, loader));
    } catch (ClassNotFoundException | LinkageError unknown) {
      return List.of();
    }
  }

  private static List<MethodBody> bodiesOf(Class<?> owner) {
    try {
      return MethodBody.allOf(owner);
    } catch (IOException | RuntimeException unreadable) {
      return List.of();
    }
  }
}
