package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Makes Pawl park the run of a {@link Workflow} after an unexpected exception or a nondeterministic replay, in which a step has a different
 * input or the code does not reach a recorded effect. No undo runs, so the run can continue on a fixed release. Also, the exception of an
 * action reaches the workflow with its own class.
 *
 * <p>Deprecated: declare {@link Edition} 3, in which every workflow is checked.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Checked {}
