package pawl;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Reports actions and waits inside a transaction of the application's framework. A suspension or a crash rolls that transaction
 * back, while the actions stay recorded, so the next attempt skips their statements.
 */
final class OpenTransactions {
  private static final String ADVICE = "remove @Transactional from the code around it, and put the statements into Database.transact";

  /** The name of an action that a replay has skipped, by open transaction. */
  private static final Map<Object, String> SKIPPED = Collections.synchronizedMap(new WeakHashMap<>());

  static volatile Database.Framework framework; // or null

  private OpenTransactions() {}

  private static Object current() {
    var used = framework;
    return used == null ? null : used.current();
  }

  /** Checks a step before it begins. Unchecked code of edition 1 is only warned, since its results are right unless the transaction is cut off. */
  static void check(Run run, String kind, String name) {
    if (current() == null) return;
    String message = "the " + kind + " \"" + name + "\" is inside a transaction of the database, which a long wait or a crash rolls back: " + ADVICE;
    if (run.isChecked()) Waivers.parkUnlessWaived(run, "a step in a transaction", message + ". Then resume the run");
    else Misuse.suspected(run, "transaction " + run, new PawlError("bad_method", message));
  }

  /** Notes that an action has returned its recorded result. */
  static void skipped(String action) {
    Object transaction = current();
    if (transaction != null) SKIPPED.putIfAbsent(transaction, action);
  }

  /** Parks a run whose replay has ended with a wait in the transaction of a skipped action: no earlier attempt has reached the commit. */
  static void checkAfterWait(Run run) {
    Object transaction = current();
    String action = transaction == null || Pawl.replaying() ? null : SKIPPED.get(transaction);
    if (action == null) return;
    String message = "the action \"" + action + "\" is recorded, and a wait has rolled back the transaction around it: " + ADVICE + " under a new name";
    Waivers.parkUnlessWaived(run, "rolled back " + action, message + ". Then resume the run");
  }
}
