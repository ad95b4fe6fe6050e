package pawl.spring;

import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import pawl.Actor;
import pawl.Pawl;

/** The check before a deployment, which the property pawl.check runs in place of the application. */
final class DeploymentCheck {
  private DeploymentCheck() {}

  /** The flag --pawl.check gives the property an empty value. */
  static boolean isRequested(Environment environment) {
    return environment.containsProperty("pawl.check") && environment.getProperty("pawl.check", Boolean.class, true);
  }

  /** Prints the findings, and ends the JVM: with the status 1 if there are any. */
  static void runAndExit(ConfigurableListableBeanFactory beans, List<Class<? extends Actor>> actors) {
    String[] ignore = Binder.get(beans.getBean(Environment.class)).bind("pawl.check-ignore", String[].class).orElse(new String[0]);
    List<String> findings = actors.isEmpty()
        ? List.of("the check has found no actor and no workflow: set pawl.packages, and the profiles of the deployment")
        : Pawl.check(new ActorFactory(beans), actors, ignore);
    findings.forEach(System.err::println);
    beans.destroySingletons();
    Runtime.getRuntime().halt(findings.isEmpty() ? 0 : 1); // Spring's shutdown hook would wait for the start of the context
  }
}
