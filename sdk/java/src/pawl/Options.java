package pawl;

import java.util.Objects;

/** The settings for {@link Pawl#connect}. */
public final class Options {
  String engine = variable("PAWL_ENGINE", "./data");
  String token = variable("PAWL_TOKEN", "");
  String version = variable("PAWL_APP_VERSION", null);
  String outbox; // or null
  Integer runs;
  boolean closeAtExit = true;

  public Options() {}

  /**
   * A data directory; {@code unix:PATH} or {@code http(s)://HOST:PORT} of a pawl serve; or the URL of an engine, such as
   * {@code postgres://...}. Default: PAWL_ENGINE, or else ./data.
   */
  public Options engine(String engine) {
    this.engine = Objects.requireNonNull(engine);
    return this;
  }

  /** The token of the server. Default: PAWL_TOKEN. */
  public Options token(String token) {
    this.token = Objects.requireNonNull(token);
    return this;
  }

  /**
   * The URL of your PostgreSQL, as {@code postgres://USER:PASSWORD@HOST/NAME}, whose table pawl_outbox the engine relays.
   * Default: PAWL_OUTBOX. A pawl serve takes it as --outbox instead.
   */
  public Options outbox(String url) {
    outbox = Objects.requireNonNull(url);
    return this;
  }

  /** The name of this build, which operators see. Default: PAWL_APP_VERSION. */
  public Options version(String version) {
    this.version = version;
    return this;
  }

  /** How many methods run at once, without read-only ones and those that wait for Pawl. Default: 1,000. */
  public Options runs(int runs) {
    this.runs = runs;
    return this;
  }

  /** Whether a shutdown hook calls {@link Pawl#close}, as it does by default. Turn it off if a web server must stop first. */
  public Options closeAtExit(boolean on) {
    closeAtExit = on;
    return this;
  }

  static String variable(String name, String otherwise) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }
}
