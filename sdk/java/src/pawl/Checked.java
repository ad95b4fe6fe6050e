package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Parks the run of a {@link Workflow} after an unexpected exception, and when a replay differs from the record: a step has another
 * input, or a recorded effect is not reached. Nothing is undone, so a corrected release can resume the run. The exception of an
 * action arrives with its own class.
 *
 * <p>Deprecated: declare {@link Edition} 3, in which every workflow is checked.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Checked {}
