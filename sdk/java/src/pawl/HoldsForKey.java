package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a class of {@link Failure} as the provider's answer for an idempotency key, as Stripe's status 402 is. Since edition 2 such a refusal
 * reaches its handler also after a crash or a lost answer, where any other becomes an error in doubt. Use it only if the provider would have
 * repeated an earlier success under that key.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface HoldsForKey {}
