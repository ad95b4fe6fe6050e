package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Sets the name under which Pawl stores a class, and by which other languages know it. The default is the simple name of the class. Use it to
 * keep the stored name when you rename a class, or if two classes have the same simple name.
 *
 * <p>It names the type of an actor or a workflow, the code of an error, or the tag of a sealed type's subclass.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Name {
  /** The name to use in place of the class's simple name. */
  String value();
}
