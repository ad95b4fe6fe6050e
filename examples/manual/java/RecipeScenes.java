package manual;

import static java.time.Duration.*;
import static manual.Clients.EFFECTS;
import static manual.Manual.play;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.util.*;
import pawl.*;

/** Runs the recipes. An exploration fails if it leaves a run parked. */
class RecipeScenes {
  /** Plays a scene without failures, and prints its effects after another hour. */
  @SafeVarargs
  static void playRecipe(String name, Runnable scene, Class<? extends Actor>... hosted) {
    play(name, () -> {
      EFFECTS.clear();
      scene.run();
      advance(ofHours(1));
      System.out.println(String.join("; ", EFFECTS));
    }, hosted);
  }

  static void sayStatus() {
    Parcel.onStatus("17").ifPresent(view -> System.out.println(view.status() + " " + view.stage()));
  }

  static void readStatus() {
    sayStatus();
    var run = ref(Parcel.class, "17").start(Parcel::run, "Oslo");
    advance(ofHours(1));
    sayStatus();
    ref(Parcel.class, "17").offer("packed", true, "e1");
    run.result();
    sayStatus();
  }

  static void pauseAndResume() {
    Connector.onSwitch("ann", false, "start");
    advance(ofMinutes(1));
    Connector.onSwitch("ann", true, "pause");
    Connector.onSwitch("ann", false, "resume");
    advance(ofMinutes(32));
    Connector.onSwitch("ann", true, "second pause");
    Connector.onSwitch("ann", true, "double click");
  }

  static void readSyncStatus() {
    Connector.onSwitch("ann", false, "start");
    advance(ofMinutes(10));
    System.out.println(SyncLoop.onSyncStatus("ann") + ", " + SyncLoop.onSyncStatus("bo"));
    Connector.onSwitch("ann", true, "pause");
    advance(ofMinutes(1));
    System.out.println(SyncLoop.onSyncStatus("ann"));
  }

  static void withdrawPost() {
    var at = now().plus(ofMinutes(30));
    ref(Publish.class, "p12").start(Publish::run, new Post("regretted", at, false));
    System.out.println(Publish.onEdit("p1", new Post("stray", at, false), "c1"));
    ref(Publish.class, "p1").start(Publish::run, new Post("kept", at, false));
    System.out.println(Publish.onEdit("p12", new Post("", at, true), "c2"));
  }

  static void editPost() {
    Clients.statuses = new Scanner("429");
    ref(Publish.class, "p1").start(Publish::run, new Post("draft", now().plus(ofHours(1)), false));
    System.out.println(Publish.onEdit("p1", new Post("later", now().plus(ofDays(1)), false), "c1"));
    advance(ofHours(2));
    System.out.println(Publish.onEdit("p1", new Post("at once", now(), false), "c2"));
    advance(ofSeconds(1));
    System.out.println(Publish.onEdit("p1", new Post("during the post", now(), false), "c3") + " with " + EFFECTS.size() + " posts");
    advance(ofDays(2));
    System.out.println(Publish.onEdit("p1", new Post("after the post", now(), false), "c4"));
  }

  static void sendNotes() {
    for (var notes : List.of(List.of("a", "b", "b"), List.of("c"))) {
      for (String note : notes) Digest.onNote("ann@example.org", note, note);
      advance(ofMinutes(10));
    }
  }

  static void logInAndRevoke() {
    for (String loginId : List.of("first", "second")) {
      Clients.validToken = loginId;
      Vault.GRANTS.put("ann", new Grant(loginId, ofHours(1)));
      KeepFresh.onLogin("ann", loginId);
      advance(ofMinutes(45));
      Clients.validToken = "revoked";
      advance(ofHours(1));
    }
  }

  static void sendAlerts() {
    Clients.statuses = new Scanner("429 200 400 200 429 429 429");
    for (String text : List.of("accepted", "rejected", "throttled")) {
      Alert.onAlert(text, text);
      advance(ofHours(1));
    }
  }

  static void neverSendsTwice(Runnable send) {
    Exploration.of(Announce.class, Alert.class).failures(1).lostAnswers(1).explore(() -> {
      EFFECTS.clear();
      Clients.statuses = new Scanner("429");
      send.run();
      advance(ofHours(1));
      if (EFFECTS.size() > 1) throw new AssertionError(EFFECTS);
    });
  }

  static void main() {
    playRecipe("status", RecipeScenes::readStatus, Parcel.class);
    playRecipe("pausable sync", RecipeScenes::pauseAndResume, Connector.class, SyncLoop.class);
    playRecipe("sync status", RecipeScenes::readSyncStatus, Connector.class, SyncLoop.class);
    playRecipe("withdrawn post", RecipeScenes::withdrawPost, Publish.class);
    playRecipe("scheduled post", RecipeScenes::editPost, Publish.class);
    playRecipe("debounce", RecipeScenes::sendNotes, Digest.class);
    playRecipe("token refresh", RecipeScenes::logInAndRevoke, KeepFresh.class);
    playRecipe("at most once", () -> {
      Clients.statuses = new Scanner("401 429");
      System.out.println(Announce.onAnnounce("a1", "Hello") + " " + Announce.onAnnounce("a1", "Hello"));
    }, Announce.class);
    play("unconfirmed", () -> {
      Clients.statuses = new Scanner("503");
      System.out.println(Announce.onAnnounce("a1", "Hello"));
    }, Announce.class);
    playRecipe("special machine", () -> Episode.onRecording("e1", "intro.mp3"), Episode.class, Transcribe.class);
    playRecipe("fallback", RecipeScenes::sendAlerts, Alert.class);
    neverSendsTwice(() -> Announce.onAnnounce("a1", "Hello"));
    neverSendsTwice(() -> Alert.onAlert("a1", "fire"));
  }
}
