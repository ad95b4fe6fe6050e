package pawl;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.Set;
import java.util.stream.Stream;

/** The fields that a container fills, by their annotations. These are compared by name, since no container need be installed. */
final class Injection {
  private static final String SPRING = "org.springframework.";
  private static final Set<String> INJECTED = Set.of(SPRING + "beans.factory.annotation.Autowired",
      "jakarta.inject.Inject", "javax.inject.Inject", "jakarta.annotation.Resource", "javax.annotation.Resource",
      "jakarta.persistence.PersistenceContext", "jakarta.persistence.PersistenceUnit");
  private static final Set<String> BEAN = Set.of(SPRING + "stereotype.Component", SPRING + "boot.context.properties.ConfigurationProperties");
  private static final Set<String> SETTING = Set.of(SPRING + "beans.factory.annotation.Value");

  private Injection() {}

  /** Reports whether a field is marked for injection, or has the class of a bean that a constructor takes. */
  static boolean isBean(Field field) {
    return has(field, INJECTED) || has(field.getType(), BEAN) && parameters(field).anyMatch(p -> p.getType() == field.getType());
  }

  /** Reports whether the configuration gives a field its first value, directly or through a parameter with its name. */
  static boolean isSetting(Field field) {
    return has(field, SETTING) || parameters(field).anyMatch(p -> p.getName().equals(field.getName()) && has(p, SETTING));
  }

  private static Stream<Parameter> parameters(Field field) {
    return Stream.of(field.getDeclaringClass().getDeclaredConstructors()).flatMap(c -> Stream.of(c.getParameters()));
  }

  /** An annotation also counts on another annotation, as {@code @Component} does on {@code @Service}. */
  private static boolean has(AnnotatedElement element, Set<String> names) {
    return Stream.of(element.getAnnotations()).flatMap(a -> Stream.concat(Stream.of(a), Stream.of(a.annotationType().getAnnotations())))
        .anyMatch(a -> names.contains(a.annotationType().getName()));
  }
}
