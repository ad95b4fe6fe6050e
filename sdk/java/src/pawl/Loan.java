package pawl;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * The connection that the code of a transaction gets. It dies with that code, and so do its statements: a thread that outlives a
 * failed parallel stream would otherwise continue after the rollback, in auto-commit mode.
 */
final class Loan {
  private final ReadWriteLock calls = new ReentrantReadWriteLock();
  private boolean ended;

  /** The error of a call that has come after the end of the code, or null. */
  volatile PawlError refusal;

  /** Runs the code, and then waits for the calls that other threads started. */
  <T> T run(Connection connection, Database.Statements<T> code) throws Exception {
    try {
      return code.run((Connection) guarded(connection, Connection.class));
    } finally {
      calls.writeLock().lock();
      ended = true;
      calls.writeLock().unlock();
    }
  }

  /** The proxy also has the interfaces of the driver, to which code may cast it. */
  private Object guarded(Object target, Class<?> type) {
    Stream<Class<?>> ofDriver = Stream.<Class<?>>iterate(target.getClass(), Objects::nonNull, Class::getSuperclass).flatMap(c -> Stream.of(c.getInterfaces()));
    Class<?>[] interfaces = Stream.concat(Stream.of(type), ofDriver).filter(c -> Modifier.isPublic(c.getModifiers())).distinct().toArray(Class<?>[]::new);
    return Proxy.newProxyInstance(target.getClass().getClassLoader(), interfaces,
        (proxy, method, args) -> method.getName().equals("equals") ? proxy == args[0] : call(target, method, args));
  }

  private Object call(Object target, Method method, Object[] args) throws Throwable {
    calls.readLock().lock();
    try {
      boolean harmless = method.getDeclaringClass() == Object.class || target instanceof Statement && method.getName().equals("close");
      if (ended && !harmless) {
        throw refusal = Misuse.refused(new PawlError("bad_method",
            "a statement comes after the end of its transaction's code, and does not run: "
                + "make that code wait for all threads that use the connection"));
      }
      Object value = method.invoke(target, args);
      return Statement.class.isAssignableFrom(method.getReturnType()) ? guarded(value, method.getReturnType()) : value;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    } finally {
      calls.readLock().unlock();
    }
  }
}
