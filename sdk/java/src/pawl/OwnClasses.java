package pawl;

import java.io.IOException;
import java.security.CodeSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import pawl.Instruction.Member;

/** Reads the classes of a workflow's application: those in a directory, in the workflow's jar, or under the first two names of its package. */
final class OwnClasses {
  private final Class<?> workflow;
  private final Map<Class<?>, List<MethodBody>> bodies = new HashMap<>();

  OwnClasses(Class<?> workflow) {
    this.workflow = workflow;
  }

  /** Returns the class in which an instruction looks for a field or method, or Object if that class is missing. It is not initialized. */
  Class<?> ownerOf(Member member) {
    try {
      return Class.forName(member.owner().replace('/', '.'), false, workflow.getClassLoader());
    } catch (ClassNotFoundException | LinkageError ofOptionalLibrary) {
      return Object.class;
    }
  }

  boolean has(Class<?> c) {
    if (Shape.ofJdk(c) || c.getName().startsWith("pawl.")) return false;
    return location(c).endsWith("/") && !location(c).endsWith(".jar!/") || location(c).equals(location(workflow)) || domain(c).equals(domain(workflow));
  }

  private static String location(Class<?> c) {
    CodeSource source = c.getProtectionDomain().getCodeSource();
    return source == null ? "" : String.valueOf(source.getLocation());
  }

  private static List<String> domain(Class<?> c) {
    return Stream.of(c.getPackageName().split("\\.")).limit(2).toList();
  }

  /** Returns no methods for the class of a library. */
  List<MethodBody> bodiesOf(Class<?> owner) {
    return bodies.computeIfAbsent(owner, c -> {
      try {
        return has(c) ? MethodBody.allOf(c) : List.of();
      } catch (IOException | IllegalArgumentException e) {
        Log.warn("Pawl cannot tell whether " + c.getName() + " is deterministic: " + e.getMessage());
        return List.of();
      }
    });
  }

  /** Returns the code that a call runs in an object of a class. */
  Optional<MethodBody> bodyOf(Class<?> receiver, Member called) {
    return supertypes(receiver).flatMap(c -> bodiesOf(c).stream())
        .filter(body -> body.name().equals(called.name()) && body.descriptor().equals(called.descriptor())).findFirst();
  }

  /** Returns a method as declared by its owner and by each type above that, such as the Repository of Spring. */
  Stream<Member> withSupertypes(Member called) {
    return Stream.concat(Stream.of(called), supertypes(ownerOf(called)).map(c -> new Member(c.getName().replace('.', '/'), called.name(), called.descriptor())));
  }

  private static Stream<Class<?>> supertypes(Class<?> c) {
    return Stream.concat(Stream.of(c), Stream.concat(Stream.ofNullable(c.getSuperclass()), Stream.of(c.getInterfaces())).flatMap(OwnClasses::supertypes));
  }
}
