package pawl;

/** The logger "pawl" of the platform, which SLF4J and Log4j can take over. */
final class Log {
  private static final System.Logger LOGGER = System.getLogger("pawl");

  private Log() {}

  static void warn(String message) {
    log(System.Logger.Level.WARNING, message, null);
  }

  static void error(String message, Throwable cause) {
    log(System.Logger.Level.ERROR, message, cause);
  }

  /** A handler that throws must not end a method or the connection. */
  private static void log(System.Logger.Level level, String message, Throwable cause) {
    try {
      LOGGER.log(level, message, cause);
    } catch (RuntimeException | LinkageError ofHandler) {
      System.err.println("pawl: " + message + " (the logger threw " + ofHandler + ")");
    }
  }
}
