package pawl.spring;

import java.lang.reflect.Method;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Recognizes the transaction in which Spring wraps a @Transactional test. Production has no such transaction. The application's own methods
 * join it, and Spring does not say when, so their writes cannot be told from those of the test.
 */
final class TestTransactions {
  private static final String PACKAGE = "org.springframework.test.context.transaction.";
  private static final Method CONTEXT = find("TransactionContextHolder", "getCurrentTransactionContext"); // null without spring-test
  private static final Method STATUS = find("TransactionContext", "getTransactionStatus");

  private TestTransactions() {}

  private static Method find(String type, String name) {
    ClassLoader loader = TestTransactions.class.getClassLoader();
    Method method = ClassUtils.isPresent(PACKAGE + type, loader) ? ReflectionUtils.findMethod(ClassUtils.resolveClassName(PACKAGE + type, loader), name) : null;
    if (method != null) ReflectionUtils.makeAccessible(method);
    return method;
  }

  /** Reports whether this thread's transaction is that of a test, and not a new one inside it. */
  static boolean isCurrent() {
    Object context = CONTEXT == null || STATUS == null ? null : ReflectionUtils.invokeMethod(CONTEXT, null);
    return context != null && ReflectionUtils.invokeMethod(STATUS, context) instanceof TransactionStatus ofTest
        && ofTest.getTransactionName().equals(TransactionSynchronizationManager.getCurrentTransactionName());
  }
}
