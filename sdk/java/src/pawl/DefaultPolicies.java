package pawl;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the {@link DefaultPolicy} of a class. */
final class DefaultPolicies {
  private DefaultPolicies() {}

  /** Returns the policy of the nearest annotation: of the class, of a class around it, or of a package. */
  static Backoff of(Class<?> type) {
    var classes = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getEnclosingClass);
    var packages = Stream.iterate(type.getPackageName(), name -> !name.isEmpty(), name -> name.substring(0, Math.max(name.lastIndexOf('.'), 0)));
    return Stream.concat(classes, packages.flatMap(name -> packageInfo(name, type.getClassLoader()).stream()))
        .map(c -> c.getAnnotation(DefaultPolicy.class)).filter(Objects::nonNull).findFirst().map(Backoff::of).orElse(Backoff.PATIENT);
  }

  /** A package without loaded classes has no Package yet. */
  private static Optional<Class<?>> packageInfo(String name, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name + ".package-info", false, loader));
    } catch (ClassNotFoundException none) {
      return Optional.empty();
    }
  }
}
