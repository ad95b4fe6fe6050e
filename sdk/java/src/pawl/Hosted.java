package pawl;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/** A class that this process hosts, with the factory of its objects. */
final class Hosted extends Layout {
  final Json[] blank; // the first values of one object
  final boolean activates; // the class has that hook
  final boolean deactivates; // the class has that hook, so each of its objects needs a thread at its end
  private final Actor.Factory factory;

  static Hosted of(Class<? extends Actor> of, Actor.Factory factory) {
    if (Modifier.isAbstract(of.getModifiers())) throw new PawlError("bad_method", of.getName() + " is abstract, so it can be called but not hosted: pass only concrete classes to serve");
    return new Hosted(of, factory, create(of, factory, "blank"));
  }

  private Hosted(Class<? extends Actor> of, Actor.Factory factory, Actor sample) {
    super(of, field -> Unchecked.call(() -> field.get(sample) != null && factory.isService(field.get(sample))));
    this.factory = factory;
    blank = encode(sample);
    description.with("indexes", Indexes.described(this, durable, blank));
    activates = overrides(of, "activate");
    deactivates = overrides(of, "deactivate");
  }

  private static boolean overrides(Class<?> of, String hook) {
    return Stream.<Class<?>>iterate(of, c -> c != Actor.class, Class::getSuperclass)
        .flatMap(c -> Stream.of(c.getDeclaredMethods())).anyMatch(m -> m.getName().equals(hook));
  }

  Actor make(String id) {
    Actor actor = create(type.of, factory, id);
    for (var map : maps) Unchecked.set(map.field(), actor, new PawlMap<>(actor, map));
    for (var log : logs) Unchecked.set(log.field(), actor, new PawlLog<>(actor, log));
    return actor;
  }

  private static Actor create(Class<? extends Actor> of, Actor.Factory factory, String id) {
    Actor.NEXT_ID.set(id);
    try {
      Actor actor = Unchecked.call(() -> factory.make(of));
      if (actor.getClass() != of || !id.equals(actor.id())) {
        throw new PawlError("bad_method", "the factory must make a new " + of.getName() + ", without a proxy: move annotations such as @Transactional to a service");
      }
      return actor;
    } finally {
      Actor.NEXT_ID.remove();
    }
  }

  /** Returns the values of the fields that hold services. */
  List<Object> services(Actor actor) {
    return services.isEmpty() ? List.of() : services.stream().map(field -> Unchecked.call(() -> field.get(actor))).toList();
  }

  Json[] encode(Actor actor) {
    var texts = new Json[cells.size()];
    for (int i = 0; i < texts.length; i++) texts[i] = cells.get(i).get(actor);
    return texts;
  }
}
