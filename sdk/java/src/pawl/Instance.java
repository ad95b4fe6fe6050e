package pawl;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/** An actor in memory. Its changes are found by comparing the fields with their recorded texts. */
final class Instance {
  final Hosted hosted;
  final String id;

  /** State from the engine that the fields do not have yet. */
  final AtomicReference<Map<String, Json>> incoming = new AtomicReference<>();

  /** Guards the actor and the fields below. A method holds it, except while it waits for Pawl. */
  final ReentrantLock turn = new ReentrantLock();

  final Guard guard = new Guard(this);
  Actor actor;
  boolean active;
  private Json[] first, texts;
  private final Set<String> unrecorded = new HashSet<>();
  private final BitSet inexact = new BitSet(0); // the fields whose recorded values would be refused; they pass while unchanged
  private final List<Unreadable.Finding> lacks = new ArrayList<>(0); // the members of the loaded fields that their types lack
  private final Set<String> rewritten = new HashSet<>(0); // the fields that the next commit records, even if they are unchanged
  private boolean cleared; // by the present method, which must not record the new first values unless it changes a field
  private List<Object> services; // as the factory has injected them

  Instance(Hosted hosted, String id) {
    this.hosted = hosted;
    this.id = id;
  }

  /** Makes the object if necessary, and gives it the incoming state. State that cannot be read stays incoming. */
  void refresh() {
    if (first == null) {
      actor = hosted.make(id);
      services = hosted.services(actor);
      first = texts = hosted.encode(actor);
    }
    var state = incoming.get();
    if (state == null) return;
    cleared = false;
    unrecorded.clear();
    lacks.clear();
    try {
      for (int i = 0; i < first.length; i++) {
        var cell = hosted.cells.get(i);
        cell.set(actor, state.getOrDefault(cell.name(), first[i]));
        if (!state.containsKey(cell.name())) unrecorded.add(cell.name());
      }
      inexact.clear();
      var loaded = new Json[first.length];
      Arrays.setAll(loaded, i -> loaded(i, state));
      texts = loaded;
    } catch (PawlError e) {
      lacks.clear();
      hosted.cells.forEach(cell -> noteLacks(cell, state)); // a renamed field may be the cause
      throw new PawlError("bad_state", "the recorded " + e.getMessage());
    }
    incoming.compareAndSet(state, null);
  }

  /** Is refresh before a method. It stops a method that would lose a member. A field whose loss is accepted is written without it. */
  void refreshFor(Run run) {
    try {
      refresh();
    } finally {
      Unreadable.refuseLoss(run, lacks);
    }
    if (run.message.has("read")) return;
    lacks.forEach(found -> rewritten.add(found.of()));
    lacks.clear();
  }

  /** Removes the state. The fields get the first values of a new object, since those of this object may be random, or a time. */
  void clear(Run run) {
    Json[] renewed = hosted.encode(hosted.make(id));
    for (var map : hosted.maps) ((PawlMap<?, ?>) Unchecked.call(() -> map.field().get(actor))).clear();
    run.effect(Message.of("clear_state").with("unset", hosted.cells.stream().map(Layout.Cell::name).toList()));
    first = renewed;
    incoming.set(Map.of());
    refresh();
    rewritten.clear();
    cleared = true;
  }

  private Json loaded(int i, Map<String, Json> state) {
    var cell = hosted.cells.get(i);
    Json text;
    try {
      text = cell.get(actor);
    } catch (PawlError e) {
      text = cell.getUncompared(actor);
      inexact.set(i);
    }
    if (!text.equals(state.get(cell.name()))) noteLacks(cell, state);
    return text;
  }

  private void noteLacks(Layout.Cell cell, Map<String, Json> state) {
    lacks.addAll(Unreadable.findings(hosted, cell.name(), cell.codec(), state.get(cell.name())));
  }

  private Json encode(int i) {
    var cell = hosted.cells.get(i);
    return inexact.get(i) && cell.getUncompared(actor).equals(texts[i]) ? texts[i] : cell.get(actor);
  }

  private Json[] encode() {
    var now = new Json[texts.length];
    for (int i = 0; i < now.length; i++) now[i] = encode(i);
    return now;
  }

  /** Returns the name of a changed field. */
  Optional<String> changed() {
    int i = Arrays.mismatch(encode(), texts);
    return i < 0 ? Optional.empty() : Optional.of(hosted.cells.get(i).name());
  }

  /** Reports whether a first value differs from object to object, and is not recorded yet. */
  boolean hasOwnFirstValue() {
    return !unrecorded.isEmpty() && IntStream.range(0, texts.length).anyMatch(i -> awaitsRecord(i) && !texts[i].equals(hosted.blank[i]));
  }

  private boolean awaitsRecord(int i) {
    var cell = hosted.cells.get(i);
    return !cell.setting() && unrecorded.contains(cell.name());
  }

  /** Returns the values to record. First values are recorded with the first change, or at once if they differ from object to object. */
  private Message changes(Json[] now) {
    var set = new Message();
    if (Arrays.equals(now, texts) && rewritten.isEmpty() && (cleared || !hasOwnFirstValue())) return set;
    for (int i = 0; i < now.length; i++) {
      String name = hosted.cells.get(i).name();
      if (awaitsRecord(i) || rewritten.contains(name) || !now[i].equals(texts[i])) set.with(name, now[i]);
    }
    return set;
  }

  /** Returns the line of a message with the changes, which count as recorded from now on. */
  byte[] commit(Message m) {
    refuseReplacedServices();
    Json[] now = encode();
    Message set = changes(now);
    cleared = false;
    if (set.members().isEmpty()) return m.line();
    byte[] line = m.with("set", set).line();
    texts = now;
    unrecorded.removeAll(set.members().keySet());
    rewritten.clear();
    return line;
  }

  /** Is commit for changes that do not count as recorded. It returns nothing if they are not data. */
  Optional<byte[]> peek(Message m) {
    if (texts == null || incoming.get() != null) return Optional.of(m.line()); // the fields are about to be replaced
    try {
      Json[] now = encode();
      Message set = changes(now);
      if (set.members().isEmpty()) return Optional.of(m.line());
      return Optional.of(new Message().with(m).with("set", set).with("unchanged", m.text("op").equals("activated") ? unchanged(set, now) : null).line());
    } catch (RuntimeException | Error notData) {
      return Optional.empty();
    }
  }

  /** Returns the names of those fields in a set that no code has changed, or null. */
  private List<String> unchanged(Message set, Json[] now) {
    var names = IntStream.range(0, now.length).filter(i -> now[i].equals(texts[i])).mapToObj(i -> hosted.cells.get(i).name()).filter(set::has).toList();
    return names.isEmpty() ? null : names;
  }

  /** Throws if a method has assigned a field that holds a service, since that change would be lost. It puts the service back. */
  private void refuseReplacedServices() {
    List<Object> now = hosted.services(actor);
    for (int i = 0; i < now.size(); i++) {
      var field = hosted.services.get(i);
      if (field.getType().isPrimitive() ? now.get(i).equals(services.get(i)) : now.get(i) == services.get(i)) continue;
      Unchecked.set(field, actor, services.get(i));
      String advice = hosted.type.isWorkflow ? " is injected, and a workflow has no state: keep the new value in a local variable"
          : " holds an injected bean, and is not state: keep the new value in another field";
      throw new PawlError("bad_payload", hosted.type.name + "." + field.getName() + advice);
    }
  }

  /** Undoes the changes since the last commit. Unchanged fields keep their objects, which a waiting method may use. */
  void rollBack() {
    try {
      for (int i = 0; texts != null && i < texts.length; i++) {
        if (!holds(i)) hosted.cells.get(i).set(actor, texts[i]);
      }
    } catch (RuntimeException | Error e) { // no method may continue with a part of the changes
      var state = new HashMap<String, Json>();
      for (int i = 0; i < texts.length; i++) state.put(hosted.cells.get(i).name(), texts[i]);
      state.keySet().removeAll(unrecorded);
      incoming.compareAndSet(null, state);
    }
  }

  private boolean holds(int i) {
    try {
      return encode(i).equals(texts[i]);
    } catch (PawlError notData) {
      return false;
    }
  }

  void deactivate() {
    turn.lock();
    try {
      if (active) actor.deactivate();
    } catch (Exception e) {
      Log.error("deactivate of " + hosted.type.name + "/" + id + " threw an exception", e);
    } finally {
      turn.unlock();
    }
  }
}
