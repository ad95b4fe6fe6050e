package pawl;

import java.util.Objects;

/** The settings for {@link Pawl#connect}, such as {@code new Options().engine("./data")}. Most of them default to an environment variable. */
public final class Options {
  String engine = variable("PAWL_ENGINE", "./data");
  String token = variable("PAWL_TOKEN", "");
  String version = variable("PAWL_APP_VERSION", null);
  String outbox; // or null
  Integer runs;
  boolean closeAtExit = true;

  /** Creates options with the defaults. */
  public Options() {}

  /**
   * Sets where Pawl stores its data. The default is {@code PAWL_ENGINE}, or {@code ./data} if that variable is not set. Pass one of these:
   *
   * <ul>
   *   <li>a data directory;
   *   <li>the address of a running {@code pawl serve}, as {@code unix:PATH} or {@code http(s)://HOST:PORT};
   *   <li>the URL of an engine, such as {@code postgres://...}.
   * </ul>
   */
  public Options engine(String engine) {
    this.engine = Objects.requireNonNull(engine);
    return this;
  }

  /** Sets the access token for the {@code pawl serve} to which this process connects. The default is {@code PAWL_TOKEN}. */
  public Options token(String token) {
    this.token = Objects.requireNonNull(token);
    return this;
  }

  /**
   * Sets the PostgreSQL database from which the engine delivers the rows of {@link Outbox}, as {@code postgres://USER:PASSWORD@HOST/NAME}. The
   * default is {@code PAWL_OUTBOX}. If this process connects to a {@code pawl serve}, pass {@code --outbox} to that server instead.
   */
  public Options outbox(String url) {
    outbox = Objects.requireNonNull(url);
    return this;
  }

  /** Sets the version of your application, which operators see as the name of this release. The default is {@code PAWL_APP_VERSION}. */
  public Options version(String version) {
    this.version = version;
    return this;
  }

  /**
   * Sets how many methods this process runs at the same time. Read-only methods, and methods that are waiting for Pawl, do not count. The
   * default is 1,000.
   */
  public Options runs(int runs) {
    this.runs = runs;
    return this;
  }

  /**
   * Sets whether a shutdown hook calls {@link Pawl#close}, as it does by default. Turn it off if your web server must stop first, and then
   * call {@code close} yourself.
   */
  public Options closeAtExit(boolean on) {
    closeAtExit = on;
    return this;
  }

  static String variable(String name, String otherwise) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }
}
