package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** How long an ended run of a {@link Workflow} keeps its id and its result: the sum of the days and seconds. Default: 7 days. */
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface Keep {
  int days() default 0;

  long seconds() default 0;
}
