package pawl;

import static java.util.Map.entry;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Reports actions and waits inside a transaction of the application's framework. A suspension or a crash rolls that transaction
 * back, while the actions stay recorded, so the next attempt skips their statements. It also refuses the work that a client sends
 * inside a transaction that has written, since a rollback does not undo that work.
 */
final class OpenTransactions {
  private static final String ADVICE = "remove @Transactional from the code around it, and put the statements into Database.transact";

  /** The words for the requests that change something, by their op, or for the op operate by their name. Target checks its calls. */
  private static final Map<String, String> WORK = Map.ofEntries(entry("start", "start"), entry("offer", "offer"), entry("answer", "answer"), entry("stop", "cancel"), entry("holders", "cancel"),
      entry("publish", "publication"), entry("subscribe", "subscription"), entry("unsubscribe", "unsubscription"), entry("schedule", "schedule"),
      entry("unschedule", "removal"), entry("pause_schedule", "pause"), entry("trigger_schedule", "trigger"), entry("backfill_schedule", "backfill"), entry("redo", "redo"),
      entry("erase", "erasure"));

  /** The name of an action that a replay has skipped, by open transaction. */
  private static final Map<Object, String> SKIPPED = Collections.synchronizedMap(new WeakHashMap<>());

  static volatile Database.Framework framework; // or null

  private OpenTransactions() {}

  private static Object current() {
    var used = framework;
    return used == null ? null : used.current();
  }

  /** Checks a step before it begins. */
  static void check(Run run, String kind, String name) {
    if (current() == null) return;
    String message = "the " + kind + " \"" + name + "\" is inside a transaction of the database, which a long wait or a crash rolls back: " + ADVICE;
    if (run.isWorkflow()) Waivers.parkUnlessWaived(run, StoredTexts.stepInTransaction(), message + ". Then resume the run");
    else throw run.mistake = new PawlError("bad_method", message);
  }

  /** Checks a request that is about to be sent. */
  static void checkRequest(Message request) {
    boolean operates = request.text("op").equals("operate");
    String work = WORK.get(request.text(operates ? "name" : "op"));
    if (work != null && !(operates && request.<Message>get("input").has("dry_run"))) checkWork(request.has("cancels") ? "cancel" : work);
  }

  static void checkWork(String work) {
    var used = framework;
    boolean isOfClient = Context.get().run() == null || Context.get().action() != null;
    if (!isOfClient || used == null || !used.hasWritten()) return;
    throw Misuse.refused(new PawlError("bad_method", "the " + work + " is inside a transaction that has written, and a rollback would not undo it. "
        + "Send it after the commit, from a @TransactionalEventListener or an afterCommit, "
        + "or as a part of the transaction, with Outbox.tell, Outbox.offer or Outbox.cancel"));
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
    Waivers.parkUnlessWaived(run, StoredTexts.rolledBack(action), message + ". Then resume the run");
  }
}
