package pawl.spring;

import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.env.Environment;
import org.springframework.core.type.filter.AssignableTypeFilter;
import org.springframework.util.ClassUtils;
import pawl.Actor;
import pawl.Database;
import pawl.Pawl;

/**
 * Configures Pawl before any bean can use it, and hosts actors from before the web server starts until after it has
 * stopped. A JVM has one connection: among the contexts that tests keep, it belongs to the one that has started last.
 * The fixture finds this bean by its name, and starts it again before each test of its context.
 */
final class PawlLifecycle implements BeanFactoryPostProcessor, SmartLifecycle, DisposableBean {
  private static final int BEFORE_THE_WEB_SERVER = DEFAULT_PHASE - 4096;
  private static final boolean HAS_JDBC = ClassUtils.isPresent("org.springframework.jdbc.datasource.DataSourceUtils", PawlLifecycle.class.getClassLoader());
  private static volatile PawlLifecycle owner;

  private ConfigurableListableBeanFactory beans;
  private PawlProperties properties;
  private boolean checks;
  private volatile Pawl.Registration observing; // null unless it runs
  private volatile CompletableFuture<Void> stopped = new CompletableFuture<>();

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    properties = Binder.get(beans.getBean(Environment.class)).bindOrCreate("pawl", PawlProperties.class);
    checks = DeploymentCheck.isRequested(beans.getBean(Environment.class));
    connect();
  }

  private void connect() {
    if (owner == this) return;
    if (owner != null) owner.stop();
    String outbox = beans.getBean(Environment.class).getProperty("pawl.outbox", "");
    Pawl.connect(outbox.isEmpty() || checks ? properties.options() : properties.options().outbox(outbox));
    if (HAS_JDBC) Database.use(new SpringTransactions(beans));
    owner = this;
  }

  @Override
  public void start() {
    connect();
    if (checks) DeploymentCheck.runAndExit(beans, actors());
    observing = Pawl.around(new Observer(beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP)));
    Pawl.serve(new ActorFactory(beans), properties.host() ? actors() : List.of());
    if (properties.host()) keepAlive();
  }

  /** Keeps the JVM of an application without a web server alive. */
  private void keepAlive() {
    var until = stopped = new CompletableFuture<>();
    var thread = new Thread(until::join, "pawl host");
    thread.setDaemon(false);
    thread.start();
  }

  /** Returns the subclasses of Actor and Workflow that are not abstract, and whose @Profile is active. */
  private List<Class<? extends Actor>> actors() {
    var scanner = new ClassPathScanningCandidateComponentProvider(false, beans.getBean(Environment.class));
    scanner.addIncludeFilter(new AssignableTypeFilter(Actor.class));
    var found = new ArrayList<Class<? extends Actor>>();
    for (String name : Objects.requireNonNullElseGet(properties.packages(), () -> AutoConfigurationPackages.get(beans))) {
      for (var candidate : scanner.findCandidateComponents(name)) {
        found.add(ClassUtils.resolveClassName(candidate.getBeanClassName(), beans.getBeanClassLoader()).asSubclass(Actor.class));
      }
    }
    return found;
  }

  @Override
  public void stop() {
    if (owner == this) Pawl.close(properties.shutdownTimeout());
    if (observing != null) observing.close();
    observing = null;
    stopped.complete(null);
  }

  /** A bean may have connected before a start that has failed, or after the stop. */
  @Override
  public void destroy() {
    stop();
    if (HAS_JDBC && owner == this) Database.use(null);
  }

  @Override
  public boolean isRunning() {
    return observing != null;
  }

  @Override
  public int getPhase() {
    return checks ? Integer.MIN_VALUE : BEFORE_THE_WEB_SERVER; // no listener of a queue starts before a check
  }
}
