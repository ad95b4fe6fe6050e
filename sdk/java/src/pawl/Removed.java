package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Declares fields that an actor's class lacks on purpose: {@code @Removed({"note", "money.coupon", "deposit.source"})}. Without it, Pawl does not
 * run the code on a value that has such a field, because that may be a rename or a rollback: the request goes to another release, or waits.
 *
 * <p>A removed durable field stays stored. A field inside a value is lost with the next write. The declarations of superclasses count too.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Removed {
  /** Each name is that of a durable field, or a path that begins with a durable field or a method. A path has dots, and no indexes or keys of maps. */
  String[] value();
}
