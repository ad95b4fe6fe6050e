package conformance;

import com.ibm.research.kar.Kar.Actors;
import com.ibm.research.kar.actor.ActorSkeleton;
import com.ibm.research.kar.actor.annotations.Activate;
import com.ibm.research.kar.actor.annotations.Actor;
import com.ibm.research.kar.actor.annotations.Deactivate;
import com.ibm.research.kar.actor.annotations.Remote;
import javax.json.Json;
import javax.json.JsonNumber;
import javax.json.JsonString;
import javax.json.JsonValue;

/** The actor that the cases call. */
@Actor
public class Peer extends ActorSkeleton {
  @Activate
  public void activate() {
    Notes.add("activated/" + id, JsonValue.TRUE);
  }

  @Deactivate
  public void deactivate() {
    Notes.add("deactivated/" + id, JsonValue.TRUE);
  }

  @Remote
  public JsonValue echo(JsonValue value) {
    return value;
  }

  @Remote
  public void note(JsonValue value) {
    Notes.add(id, value);
  }

  @Remote
  public void fail() {
    throw new IllegalStateException("broken on purpose");
  }

  /** Calls back the actor that waits for this method. */
  @Remote
  public JsonValue callBack(JsonString caller) {
    return Actors.call(this, Actors.ref("Cases", caller.getString()), "reentered");
  }

  @Remote
  public Object countDown(JsonNumber n, JsonValue releaseLock) {
    if (n.intValue() == 0) return Json.createValue("landed");
    return new Actors.TailCall(this, "countDown", releaseLock.equals(JsonValue.TRUE), Json.createValue(n.intValue() - 1), releaseLock);
  }

  @Remote
  public Actors.TailCall toService(JsonValue body) {
    return new Actors.TailCall("java", "app/echo", body);
  }
}
