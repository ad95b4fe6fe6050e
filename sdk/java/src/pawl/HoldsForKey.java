package pawl;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a subclass of {@link Failure} as your provider's final response for an idempotency key, like status 402 at Stripe. Use it only if the
 * provider returns the same response whenever it sees the same key.
 *
 * <p>Suppose the first attempt of a transfer succeeds, but its response is lost, and the retry fails with "insufficient funds". If your code
 * believed that error and charged another account, the customer would pay twice. So Pawl does not trust a Failure that follows a crash or a
 * lost response: your code gets an exception for which {@link Pawl#outcomeUnknown} is true. With this annotation, your code gets the Failure
 * itself.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@java.lang.annotation.Target(ElementType.TYPE)
public @interface HoldsForKey {}
