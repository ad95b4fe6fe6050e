package pawl.spring;

import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import pawl.Database;

/**
 * Warns at the start if code uses transact on a database that cannot serve it. The check comes after the runners, which may migrate the
 * database. It never stops the application, since another program may create the table before the first transaction.
 */
record TableCheck(ConfigurableApplicationContext context) implements ApplicationListener<ApplicationReadyEvent> {
  private static final System.Logger LOGGER = System.getLogger("pawl");

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    if (event.getApplicationContext() != context) return;
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    for (String database : beans.getBeanNamesForType(Database.class)) {
      Optional<Class<?>> user = Stream.of(beans.getDependentBeans(database)).flatMap(this::classesOf).filter(TableCheck::usesTransact).findFirst();
      List<String> sources = Stream.of(beans.getDependenciesForBean(database)).filter(name -> beans.containsBean(name) && beans.isTypeMatch(name, DataSource.class)).toList();
      if (user.isEmpty() || sources.size() != 1) continue;
      DataSource source = beans.getBean(sources.get(0), DataSource.class);
      var thread = new Thread(() -> check(user.get(), source), "pawl table check"); // a database that is down must not delay the readiness
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Returns the class of a bean, and its superclasses. Spring lists an actor that it has made under the name of its class. */
  private Stream<Class<?>> classesOf(String name) {
    ClassLoader loader = context.getClassLoader();
    Class<?> type = context.containsBean(name) ? context.getType(name, false) : ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    return Stream.iterate(type, Objects::nonNull, Class::getSuperclass);
  }

  /** The outbox takes a Database too, and needs no table of keys. So only the compiled calls tell. */
  private static boolean usesTransact(Class<?> type) {
    var found = new AtomicBoolean();
    var calls = new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
      @Override
      public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.equals("pawl/Database") && (name.startsWith("transact") || name.equals("revert"))) found.set(true);
      }
    };
    try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
      if (file == null) return false; // a proxy has no file
      new ClassReader(file).accept(new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
          return calls;
        }
      }, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    } catch (IOException | RuntimeException e) {
      LOGGER.log(System.Logger.Level.DEBUG, "cannot read the class " + type.getName(), e);
    }
    return found.get();
  }

  private static void check(Class<?> user, DataSource source) {
    try {
      faultOf(source).ifPresent(fault -> LOGGER.log(System.Logger.Level.WARNING, user.getSimpleName() + " uses transact, and its database " + fault));
    } catch (SQLException | RuntimeException e) {
      LOGGER.log(System.Logger.Level.WARNING, "cannot check that the table pawl_transactions exists: " + e.getMessage());
    }
  }

  private static Optional<String> faultOf(DataSource source) throws SQLException {
    try (var connection = source.getConnection(); var statement = connection.createStatement()) {
      String product = connection.getMetaData().getDatabaseProductName();
      if (!product.equals("PostgreSQL")) return Optional.of("is " + product + ", so each transaction parks its run: use PostgreSQL, also in tests");
      if (statement.executeQuery("SELECT WHERE to_regclass('pawl_transactions') IS NOT NULL").next()) return Optional.empty();
      return Optional.of("lacks the table pawl_transactions, so each transaction parks its run: "
          + "run \"pawl database create URL\", or put the output of \"pawl database schema\" into a migration");
    }
  }
}
