package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Makes Pawl park an invocation that has undos after an unexpected exception, instead of running the undos.
 *
 * <p>Deprecated: declare {@link Edition} 3, which does that for every class.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface ParkOnPanic {}
