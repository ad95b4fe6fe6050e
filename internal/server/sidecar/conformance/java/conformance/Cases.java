package conformance;

import static javax.json.Json.createValue;

import com.ibm.research.kar.Kar;
import com.ibm.research.kar.Kar.Actors;
import com.ibm.research.kar.Kar.Actors.Reminders;
import com.ibm.research.kar.Kar.Actors.State;
import com.ibm.research.kar.Kar.Actors.State.Submap;
import com.ibm.research.kar.Kar.Events;
import com.ibm.research.kar.Kar.Services;
import com.ibm.research.kar.actor.ActorRef;
import com.ibm.research.kar.actor.ActorSkeleton;
import com.ibm.research.kar.actor.Reminder;
import com.ibm.research.kar.actor.annotations.Actor;
import com.ibm.research.kar.actor.annotations.Remote;
import com.ibm.research.kar.actor.exceptions.ActorMethodInvocationException;
import com.ibm.research.kar.actor.exceptions.ActorMethodNotFoundException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.json.Json;
import javax.json.JsonObject;
import javax.json.JsonValue;

/** Checks Pawl against the client. The Go test calls each case as a method, which throws if the case fails. */
@Actor
public class Cases extends ActorSkeleton {
  private static final JsonValue ONE = createValue(1);
  private static final JsonValue TWO = createValue(2);
  private static final JsonObject OBJECT = Json.createObjectBuilder().add("text", "café").addNull("none").build();

  @Remote
  public void calls() throws Exception {
    ActorRef peer = Actors.ref("Peer", "calls");
    equal(Actors.call(this, peer, "echo", OBJECT), OBJECT);
    equal(Actors.rootCall(peer, "echo", ONE), ONE);
    equal(Actors.callAsync(peer, "echo", TWO).toCompletableFuture().get(), TWO);
    equal(Actors.call(this, peer, "note", ONE), null);
    Actors.tell(peer, "note", TWO);
    equal(List.of(Notes.next("calls"), Notes.next("calls")), List.of(ONE, TWO));
    equal(Actors.call(this, peer, "callBack", createValue(id)), createValue("reentered"));
  }

  @Remote
  public JsonValue reentered() {
    return createValue("reentered");
  }

  @Remote
  public void errors() {
    ActorRef peer = Actors.ref("Peer", "errors");
    String message = thrown(ActorMethodInvocationException.class, () -> Actors.call(this, peer, "fail")).getMessage();
    equal(message.contains("broken on purpose") ? "" : message, "");
    thrown(ActorMethodNotFoundException.class, () -> Actors.call(this, peer, "missing"));
  }

  @Remote
  public void tailCalls() {
    ActorRef peer = Actors.ref("Peer", "tail");
    for (JsonValue releaseLock : List.of(JsonValue.FALSE, JsonValue.TRUE)) {
      equal(Actors.call(this, peer, "countDown", createValue(3), releaseLock), createValue("landed"));
    }
    equal(Actors.call(this, peer, "toService", OBJECT), OBJECT);
  }

  @Remote
  public void lifeCycle() throws Exception {
    ActorRef peer = Actors.ref("Peer", "life");
    Actors.call(this, peer, "echo", ONE);
    equal(Notes.next("activated/life"), JsonValue.TRUE);
    State.set(peer, "k", ONE);
    Actors.remove(peer);
    equal(Notes.next("deactivated/life"), JsonValue.TRUE);
    equal(State.getAll(peer), Map.of());
  }

  @Remote
  public void state() {
    equal(List.of(State.get(this, "a"), State.contains(this, "a")), List.of(JsonValue.NULL, false));
    equal(List.of(State.set(this, "a", ONE), State.set(this, "a", OBJECT)), List.of(1, 0));
    equal(List.of(State.get(this, "a"), State.contains(this, "a")), List.of(OBJECT, true));
    equal(State.set(this, Map.of("b", ONE, "c", TWO)), 2);
    equal(State.getAll(this), Map.of("a", OBJECT, "b", ONE, "c", TWO));
    equal(List.of(State.remove(this, "a"), State.remove(this, "a"), State.removeAll(this, List.of("b", "x"))), List.of(1, 0, 1));
    var result = State.update(this, List.of("c"), Map.of(), Map.of("d", ONE), Map.of("m", Map.of("k", TWO)));
    equal(List.of(result.added, result.removed, Submap.get(this, "m", "k")), List.of(2, 1, TWO));
    State.removeAll(this);
    equal(State.getAll(this), Map.of());
  }

  @Remote
  public void submaps() {
    equal(List.of(Submap.get(this, "m", "a"), Submap.contains(this, "m", "a")), List.of(JsonValue.NULL, false));
    equal(List.of(Submap.set(this, "m", "a", ONE), Submap.set(this, "m", Map.of("b", TWO, "c", OBJECT))), List.of(1, 2));
    equal(List.of(Submap.contains(this, "m", "a"), Submap.size(this, "m")), List.of(true, 3));
    equal(Set.of(Submap.keys(this, "m")), Set.of("\"a\"", "\"b\"", "\"c\"")); // a fault of the client
    equal(Submap.getAll(this, "m"), Map.of("a", ONE, "b", TWO, "c", OBJECT));
    equal(List.of(Submap.remove(this, "m", "a"), Submap.removeAll(this, "m", List.of("b")), Submap.removeAll(this, "m")), List.of(1, 1, 1));
  }

  @Remote
  public void reminders() throws Exception {
    ActorRef peer = Actors.ref("Peer", "reminded");
    Reminders.schedule(peer, "note", "now", Instant.now(), null, OBJECT);
    equal(Notes.next("reminded"), OBJECT);
    ActorRef later = Actors.ref("Peer", "later");
    Instant due = Instant.parse("2100-01-01T00:00:00Z");
    for (String name : List.of("a", "b")) Reminders.schedule(later, "note", name, due, Duration.ofHours(1), ONE);
    Reminder found = Reminders.get(later, "a")[0];
    Duration sent = Duration.ofHours(4); // a fault of the client, which sends 1h60m3600s3600000ms
    equal(List.of(found.getID(), found.getTargetTime(), found.getPeriod(), found.getActor().getId()), List.of("a", due, sent, "later"));
    equal(List.of(Reminders.getAll(later).length, Reminders.cancel(later, "a"), Reminders.cancelAll(later)), List.of(2, 1, 1));
    equal(Reminders.getAll(later).length, 0);
  }

  @Remote
  public void events() throws Exception {
    ActorRef peer = Actors.ref("Peer", "listener");
    Events.createTopic("news");
    Events.subscribe(peer, "note", "news", "first");
    Events.publish("news", OBJECT);
    equal(Notes.next("listener"), OBJECT);
    Events.subscribe(peer, "note", "news");
    thrown(NullPointerException.class, () -> Events.getSubscriptions(peer)); // a fault of the client, which reads Actor for actor
    equal(List.of(Events.cancelSubscription(peer, "first"), Events.cancelAllSubscriptions(peer)), List.of(1, 1));
    Events.deleteTopic("news");
  }

  @Remote
  public void services() throws Exception {
    JsonObject put = Json.createObjectBuilder().add("put", 1).build();
    equal(Services.call("java", "app/echo", OBJECT), OBJECT);
    equal(Services.callAsync("java", "app/verb", ONE).toCompletableFuture().get(), put); // a fault of the client, for POST
    equal(Services.get("java", "app/verb").readEntity(String.class), "[\"GET\"]");
    equal(Services.put("java", "app/verb", ONE).readEntity(String.class), put.toString());
    equal(Services.deleteAsync("java", "app/verb").toCompletableFuture().get().readEntity(String.class), "[\"DELETE\"]");
    equal(Services.head("java", "app/verb").getStatus(), 200);
    Services.tell("java", "app/note", OBJECT);
    equal(Notes.next("service"), OBJECT);
  }

  @Remote
  public void system() {
    String actors = Kar.Sys.information("sidecar_actors").toString();
    equal(actors.contains("Cases") ? "" : actors, "");
  }

  private static void equal(Object got, Object want) {
    if (!Objects.equals(got, want)) throw new IllegalStateException("got " + got + ", want " + want);
  }

  private static <T extends Exception> T thrown(Class<T> type, Runnable code) {
    try {
      code.run();
    } catch (RuntimeException e) {
      return type.cast(e);
    }
    throw new IllegalStateException("no " + type.getSimpleName() + " was thrown");
  }
}
