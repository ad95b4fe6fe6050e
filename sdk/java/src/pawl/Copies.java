package pawl;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** The values of PawlMaps that one run holds. They are copies, so the change of one is lost unless the method puts it again. */
final class Copies {
  /** So many unchanged copies are watched, so that an iteration needs no more memory than a few pages. */
  private static final int WATCHED = 1024;

  private record Copy(Object value, Json json, Codec codec, String map, String key, long since) {}

  /** Without a key it is the whole map. */
  private record Entry(String map, String key) {}

  private final Map<Object, Copy> all = new IdentityHashMap<>();
  private final Map<Entry, Long> written = new HashMap<>();
  private long clock;
  private int room = 2 * WATCHED;

  synchronized void write(String map, String key) {
    written.put(new Entry(map, key), ++clock);
  }

  /** Watches a value, which an entry has now. */
  synchronized void watch(String map, String key, Codec codec, Object value, Json json) {
    if (!json.hasParts() && !(value instanceof byte[])) return;
    all.put(value, new Copy(value, json, codec, map, key, ++clock));
    if (all.size() <= room) return;
    var copies = new ArrayList<>(all.values());
    copies.sort(Comparator.comparingLong(Copy::since));
    for (var copy : copies.subList(0, copies.size() - WATCHED)) if (!lost(copy)) all.remove(copy.value);
    room = 2 * all.size();
  }

  private boolean lost(Copy copy) {
    if (Math.max(written.getOrDefault(new Entry(copy.map, copy.key), 0L), written.getOrDefault(new Entry(copy.map, null), 0L)) > copy.since) return false;
    try {
      return !copy.codec.writeUncompared("", copy.value).equals(copy.json);
    } catch (PawlError notData) {
      return true;
    }
  }

  /** Fails the method if a copy has changed after the last write of its entry. */
  synchronized void check(Run run) {
    for (var copy : all.values()) {
      if (!lost(copy)) continue;
      throw run.mistake = new PawlError("bad_payload",
          copy.map + "[" + copy.key + "] is a copy, and its change is not recorded: call put with the changed value. "
              + "If you do not want to store the change, change a copy of your own");
    }
  }
}
