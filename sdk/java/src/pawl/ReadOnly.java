package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a method of an actor that only reads. It does not wait in the actor's queue: it runs immediately on the recorded state, concurrently
 * with other methods. If it changes a field or sends a tell, it fails with the error {@code read_only}.
 */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.METHOD)
public @interface ReadOnly {}
