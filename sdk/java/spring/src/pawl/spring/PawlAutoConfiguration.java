package pawl.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import pawl.Database;
import pawl.Pawl;

/**
 * Connects a Spring Boot application to Pawl, and hosts the workflows and actors in its packages. Spring Boot applies it automatically, and
 * you configure it with {@link PawlProperties}. If there is a DataSource, it adds a {@link Database} bean. With Actuator, it adds a health
 * indicator and metrics.
 */
@AutoConfiguration(afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@EnableConfigurationProperties(PawlProperties.class)
public class PawlAutoConfiguration {
  @Bean
  static PawlLifecycle pawlLifecycle() {
    return new PawlLifecycle();
  }

  @Bean
  @ConditionalOnBooleanProperty(name = "pawl.host", matchIfMissing = true)
  TableCheck pawlTableCheck(ConfigurableApplicationContext context) {
    return new TableCheck(context);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnSingleCandidate(DataSource.class)
  static class DatabaseConfiguration {
    @Bean
    @ConditionalOnMissingBean
    Database pawlDatabase(DataSource source) {
      return new Database(source);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("pawl")
    HealthIndicator pawlHealthIndicator() {
      return () -> (Pawl.status().connected() ? Health.up() : Health.down().withDetail("reason", "no connection to the engine")).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class MetricsConfiguration {
    @Bean
    MeterBinder pawlMetrics() {
      return registry -> {
        Gauge.builder("pawl.connected", () -> Pawl.status().connected() ? 1 : 0).description("Whether the engine answers").register(registry);
        Gauge.builder("pawl.actors", () -> Pawl.status().actors()).description("Actors in memory").register(registry);
        Gauge.builder("pawl.runs", () -> Pawl.status().runs()).description("Running methods").register(registry);
        Gauge.builder("pawl.requests", () -> Pawl.status().requests()).description("Unanswered requests").register(registry);
      };
    }
  }
}
