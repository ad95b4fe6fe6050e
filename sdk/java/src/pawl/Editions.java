package pawl;

import java.lang.annotation.Annotation;
import java.util.Collection;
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
    if (declared.isPresent() && of(type) < 2) throw new PawlError("bad_method", "the @DefaultPolicy of " + type.getName() + " needs @Edition(2)");
    return declared.map(Backoff::of).orElse(Backoff.NONE);
  }

  static int of(Class<?> type) {
    int edition = nearest(type, Edition.class).map(Edition::value).orElse(1);
    if (edition >= 1 && edition <= NEWEST) return edition;
    throw new PawlError("bad_method", type.getName() + " has the edition " + edition + ", and this release of Pawl has the editions 1 to " + NEWEST);
  }

  /** A package without loaded classes has no Package yet. */
  private static Optional<Class<?>> packageInfo(String name, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name + ".package-info", false, loader));
    } catch (ClassNotFoundException none) {
      return Optional.empty();
    }
  }

  /** Rejects a program in which some classes lack the annotation, since those would be unsafe in silence. */
  static void requireOne(Collection<ActorType> types) {
    ActorType newer = types.stream().filter(ActorType::inEdition2).findFirst().orElse(null);
    ActorType older = types.stream().filter(type -> !type.inEdition2()).findFirst().orElse(null);
    if (newer == null || older == null) return;
    throw new PawlError("bad_method", newer.of.getName() + " has edition 2, and " + older.of.getName() + " has edition 1, but a program has one edition: "
        + "put @Edition(2) on that class too, or on the package of both");
  }
}
