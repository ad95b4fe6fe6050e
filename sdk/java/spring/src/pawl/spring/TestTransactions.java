package pawl.spring;

import java.lang.reflect.Method;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Recognizes the transaction in which Spring wraps a @Transactional test. Production has no such transaction. */
final class TestTransactions {
  private static final Method IS_ACTIVE = findIsActive(); // null without spring-test

  private TestTransactions() {}

  private static Method findIsActive() {
    String name = "org.springframework.test.context.transaction.TestTransaction";
    ClassLoader loader = TestTransactions.class.getClassLoader();
    return ClassUtils.isPresent(name, loader) ? ClassUtils.getMethod(ClassUtils.resolveClassName(name, loader), "isActive") : null;
  }

  /** Reports whether this thread has a test's transaction, and is in no code that would write in a transaction in production. */
  static boolean isAlone() {
    return IS_ACTIVE != null && (Boolean) ReflectionUtils.invokeMethod(IS_ACTIVE, null) && !isInWritingMethod() && !isInTemplate();
  }

  private static boolean isInWritingMethod() {
    try {
      return !TransactionAspectSupport.currentTransactionStatus().isReadOnly();
    } catch (NoTransactionException outsideOfSuchMethods) {
      return false;
    }
  }

  private static boolean isInTemplate() {
    return StackWalker.getInstance().walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(TransactionTemplate.class.getName())));
  }
}
