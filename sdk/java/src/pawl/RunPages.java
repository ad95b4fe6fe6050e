package pawl;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Decodes the value of the operation page. */
final class RunPages {
  record Page(List<Item> runs, String next) {}

  /** Values is the text of a message with the input and the outcome, or null. */
  record Item(String id, String status, String why, Map<String, String> labels, List<String> at, String release, Instant created, Instant ended,
      String values, String unreadable) {}

  private RunPages() {}

  /** The function of the workflow may be null for a page without values. */
  static <I, O> Runs.Page<I, O> decode(Page page, ActorMethod function) {
    return new Runs.Page<>(page.runs().stream().map(item -> RunPages.<I, O>decode(item, function)).toList(), page.next());
  }

  private static <I, O> Runs.Listed<I, O> decode(Item item, ActorMethod function) {
    Message m = item.values() == null ? new Message() : Message.parse(item.values());
    List<String> faults = new ArrayList<>();
    if (item.unreadable() != null) faults.add(item.unreadable());
    I input = m.has("input") && function.input() != null ? read("input", function.input(), m.get("input"), faults) : null;
    O result = m.has("value") ? read("result", function.result(), m.get("value"), faults) : null;
    Exception error = m.has("error") ? Errors.forCode(Errors.exception(m.get("error"), function), function) : null;
    return new Runs.Listed<>(item.id(), item.status(), item.why(), item.labels(), item.at(), item.release(), item.created(), item.ended(),
        input, result, error, faults.isEmpty() ? null : faults.get(0));
  }

  private static <T> T read(String what, Codec codec, Json json, List<String> faults) {
    try {
      return codec.read(what, json);
    } catch (PawlError e) {
      faults.add(e.getMessage());
      return null;
    }
  }
}
