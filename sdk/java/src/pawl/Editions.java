package pawl;

import java.lang.annotation.Annotation;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the {@link Edition} and the {@link DefaultPolicy} of a class. */
final class Editions {
  private static final int NEWEST = 3;

  private Editions() {}

  /** Returns the nearest annotation: of the class, of a class around it, or of a package. */
  private static <A extends Annotation> Optional<A> nearest(Class<?> type, Class<A> annotation) {
    var classes = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getEnclosingClass);
    var packages = Stream.iterate(type.getPackageName(), name -> !name.isEmpty(), name -> name.substring(0, Math.max(name.lastIndexOf('.'), 0)));
    return Stream.concat(classes, packages.flatMap(name -> packageInfo(name, type.getClassLoader()).stream()))
        .map(c -> c.getAnnotation(annotation)).filter(Objects::nonNull).findFirst();
  }

  static Backoff policyOf(Class<?> type) {
    var declared = nearest(type, DefaultPolicy.class);
    if (declared.isPresent() && !Rule.DEFAULT_POLICY.holdsIn(of(type))) throw new PawlError("bad_method", "the @DefaultPolicy of " + type.getName() + " needs an edition: add @Edition(3)");
    Backoff policy = declared.map(Backoff::of).orElse(Backoff.NONE);
    return Rule.PATIENT.holdsIn(of(type)) ? policy.patient() : policy;
  }

  static int of(Class<?> type) {
    int edition = nearest(type, Edition.class).map(Edition::value).orElse(1);
    if (edition >= 1 && edition <= NEWEST) return edition;
    throw new PawlError("bad_method", type.getName() + " declares edition " + edition + ", but this release of Pawl has only the editions 1 to " + NEWEST
        + ": declare one of those, or update the dependency pawl");
  }

  /** A package without loaded classes has no Package yet. */
  private static Optional<Class<?>> packageInfo(String name, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name + ".package-info", false, loader));
    } catch (ClassNotFoundException none) {
      return Optional.empty();
    }
  }

  /** Rejects a program whose classes differ in their editions, since the older ones would be unsafe in silence. */
  static void requireOne(Collection<ActorType> types) {
    Comparator<ActorType> byEdition = Comparator.comparingInt(type -> type.edition);
    ActorType newer = types.stream().max(byEdition).orElse(null), older = types.stream().min(byEdition).orElse(null);
    if (newer == null || newer.edition == older.edition) return;
    throw new PawlError("bad_method", newer.of.getName() + " has edition " + newer.edition + ", and " + older.of.getName() + " has edition " + older.edition
        + ", but a program has one edition: put @Edition(" + newer.edition + ") on that class too, or on the package of both");
  }
}
