package pawl;

/**
 * The texts that the record of a run holds as waivers, and that a replay builds again and compares. A changed text would park the runs that
 * have the former one, so each stays byte for byte.
 */
final class StoredTexts {
  private StoredTexts() {}

  static String missingClass(String name) {
    return "class " + name;
  }

  static String lostField(String path) {
    return "member " + path;
  }

  static String lostFieldOfCallee(String type, String path) {
    return lostField(type + path);
  }

  static String narrowFailures(Object since) {
    return "only declared errors are failures since " + since;
  }

  static String formerHandler() {
    return "a handler of an earlier Pawl";
  }

  static String stepInTransaction() {
    return "a step in a transaction";
  }

  static String rolledBack(String action) {
    return "rolled back " + action;
  }
}
