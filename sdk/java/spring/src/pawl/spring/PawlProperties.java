package pawl.spring;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import pawl.Options;

/**
 * The Spring Boot properties with the prefix {@code pawl}, such as {@code pawl.engine}.
 *
 * @param engine Where Pawl stores its data: a directory, or the URL of a Pawl server or an engine.
 * @param token Access token for the Pawl server.
 * @param version Version of your application, which operators see as the name of this release.
 * @param runs Number of methods that run at the same time, not counting those that wait for Pawl.
 * @param host Whether this process runs workflows and actors. If false, it is only a client that calls them.
 * @param packages Packages to scan for workflows and actors. By default, the package of the application.
 * @param shutdownTimeout Time that running methods get to finish at shutdown. Those that take longer run again later.
 */
@ConfigurationProperties("pawl")
public record PawlProperties(
    @DefaultValue("./data") String engine,
    @DefaultValue("") String token,
    String version,
    @DefaultValue("1000") int runs,
    @DefaultValue("true") boolean host,
    List<String> packages,
    @DefaultValue("7s") Duration shutdownTimeout) {

  Options options() {
    var options = new Options().token(token).runs(runs).closeAtExit(false);
    if (!engine.isEmpty()) options.engine(engine);
    return version == null ? options : options.version(version);
  }

  /** Returns the name of the class without the values, because the token and the URL may be secret. */
  @Override
  public String toString() {
    return "PawlProperties";
  }
}
