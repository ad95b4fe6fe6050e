package manual;

import static pawl.Pawl.*;

import java.time.*;
import java.util.*;
import pawl.*;

// snippet: status
class Parcel extends Workflow {
  public void run(String address) {
    setLabel("stage", "packing");
    receive("packed", Boolean.class);
    setLabel("stage", "shipping");
    actOn("ship", Clients::shipTo, address);
  }

  record View(String status, String stage) {}

  static Optional<View> onStatus(String id) {
    return runs(Parcel.class).id(id).list().stream().findFirst()
        .map(run -> new View(run.status(), run.labels().get("stage")));
  }
}

// snippet: pausable-sync
class Connector extends Workflow {
  public void run(boolean paused) {
    Question<Boolean> pause = ask("pause", Boolean.class, null, null);
    if (!paused) {
      Question<Void> child = ref(SyncLoop.class, uuid().toString()).delegate("sync", SyncLoop::run, id());
      if (any(pause, child) == child) child.await(); // throws: the sync failed
    }
    ref(this).tail(Connector::run, pause.await());
  }

  static void onSwitch(String account, boolean paused, String clickId) {
    ref(Connector.class, account).target(Connector::run, true).offerOrStartNext("pause", paused, clickId);
  }
}

class SyncLoop extends Workflow {
  public void run(String account) {
    setLabel("account", account);
    var slow = new Backoff().timeout(Duration.ofHours(1));
    actOn("copy", Clients::copyChanges, account, null, Declaration.REPEAT_STEP, slow); // null: no undo
    sleep("interval", Duration.ofMinutes(15));
    ref(this).tail(SyncLoop::run, account);
  }

  static String onSyncStatus(String account) {
    var found = runs(SyncLoop.class).label("account", account).limit(1).list();
    return found.isEmpty() ? "not started" : found.get(0).status();
  }
}

// snippet: scheduled-post
record Post(String text, Instant at, boolean withdrawn) {}

class Publish extends Workflow {
  public String run(Post post) {
    Question<Post> edit = ask("edit", Post.class, null, null);
    if (any(edit, timer("due", post.at())) == edit) {
      Post edited = edit.await();
      edit.reply("saved");
      if (edited.withdrawn()) return "withdrawn";
      return ref(this).tail(Publish::run, edited);
    }
    refuseRequests("edit");
    return actOn("post", String.class, Clients::postText, post.text(), null, Declaration.AT_MOST_ONCE, new Backoff().timeout(Duration.ofSeconds(10)));
  }

  static String onEdit(String id, Post post, String clickId) {
    if (runs(Publish.class).id(id).list().isEmpty()) return "not found";
    try {
      return ref(Publish.class, id).request("edit", post, clickId, String.class, Duration.ofSeconds(10));
    } catch (PawlError e) {
      if (!e.code().equals("not_found")) throw e;
      return "too late";
    }
  }
}

// snippet: debounce
class Digest extends Workflow {
  public void run(String email) {
    var limits = new Batch(100, Duration.ofMinutes(5), Duration.ofHours(1)); // most, quiet, longest
    var lines = new ArrayList<>(List.of(email));
    lines.addAll(receiveBatch("note", String.class, limits));
    actOn("mail", Clients::mail, lines);
  }

  static void onNote(String email, String note, String noteId) {
    ref(Digest.class, email).target(Digest::run, email).offerOrStartNext("note", note, noteId);
  }
}

// snippet: token-refresh
class KeepFresh extends Workflow {
  public void run(Duration wait) {
    try {
      receive("login", Boolean.class, wait);
    } catch (Expired e) {
      // the refresh is due
    }
    try {
      Duration lifetime = actOn("refresh", Duration.class, KeepFresh::refresh, id(), null, Declaration.REPEAT_STEP);
      ref(this).tail(KeepFresh::run, lifetime.dividedBy(2));
    } catch (RuntimeException e) {
      if (!(e instanceof Rejected) && !outcomeUnknown(e)) throw e;
      actOn("mail", Clients::askToLogIn, id());
    }
  }

  static Duration refresh(String account, String key) {
    var old = Vault.load(account);
    var fresh = Clients.exchange(old.refreshToken());
    Vault.compareAndSwap(account, old, fresh);
    return fresh.lifetime();
  }

  static void onLogin(String account, String loginId) { // the vault has the new tokens
    ref(KeepFresh.class, account).target(KeepFresh::run, Duration.ofMinutes(1)).offerOrStartNext("login", true, loginId);
  }
}

// snippet: at-most-once
class Announce extends Workflow {
  public String run(String text) {
    try {
      return actOn("post", String.class, Clients::postText, text, null, Declaration.AT_MOST_ONCE, new Backoff().timeout(Duration.ofSeconds(10))); // null: no undo
    } catch (RuntimeException e) {
      if (!outcomeUnknown(e)) throw e;
      return "unconfirmed"; // the post may or may not be online
    }
  }

  static String onAnnounce(String id, String text) {
    return ref(Announce.class, id).start(Announce::run, text).result();
  }
}

// snippet: special-machine
class Episode extends Workflow { // serve on the ordinary machines
  public void run(String audio) {
    String transcript = ref(Transcribe.class, uniqueId()).delegate("transcribe", Transcribe::run, audio).await();
    actOn("mail", Clients::mailTranscript, transcript);
  }

  static void onRecording(String id, String audio) {
    ref(Episode.class, id).start(Episode::run, audio);
  }
}

class Transcribe extends Workflow { // serve only on those with a GPU
  public String run(String audio) {
    var gpus = Limit.named("gpus").atOnce(2);
    var slow = new Backoff().timeout(Duration.ofHours(1));
    return actOn("model", String.class, Clients::runModel, audio, null, gpus, Declaration.READ_STEP, slow);
  }
}

// snippet: fallback
class Alert extends Workflow {
  public void run(String text) {
    try {
      actOn("primary", Clients::sendByPrimary, text, null, Declaration.AT_MOST_ONCE, new Backoff().attempts(3).timeout(Duration.ofSeconds(10)));
    } catch (RuntimeException e) {
      if (outcomeUnknown(e)) throw e;
      actOn("fallback", Clients::sendByFallback, text, null, Declaration.AT_MOST_ONCE, new Backoff().timeout(Duration.ofSeconds(10)));
    }
  }

  static void onAlert(String id, String text) {
    ref(Alert.class, id).start(Alert::run, text);
  }
}
// end of snippet
