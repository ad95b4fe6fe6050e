package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Promises that this actor's methods touch other systems only inside actions. Pawl can then run each call with one commit instead of two,
 * which makes calls faster.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface ActionsOnly {}
