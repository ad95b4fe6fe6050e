package pawl;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports the mistakes of the application's code. Each is logged once, since a future or a library may swallow its exception. */
final class Misuse {
  private static final int MAX_LOGGED = 1000;
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private Misuse() {}

  /** Logs the error for something that does not run, and returns it. */
  static PawlError refused(PawlError error) {
    String place = Place.at(error);
    logOnce(error.code() + place, error.getMessage() + place);
    return error;
  }

  static void logOnce(String key, String text) {
    if (LOGGED.size() < MAX_LOGGED && LOGGED.add(key)) Log.warn(text);
  }
}
