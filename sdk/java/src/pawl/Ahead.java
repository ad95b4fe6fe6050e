package pawl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** The recorded answers that the engine sends ahead of a replay. The engine checks each answer that the code takes. */
final class Ahead {
  private static final Set<String> WAITING = Set.of("act", "acted", "call", "wait"); // the engine answers any other request first

  private final Queue<Message> answers;

  Ahead(List<Message> answers) {
    this.answers = new ArrayDeque<>(answers);
  }

  /** Removes the next answer, and returns it as the done of one of the unanswered requests. Returns null without that request. */
  Message take(Collection<Message> open) {
    Message answer = answers.poll();
    Message request = answer == null ? null : requestFor(answer, open);
    if (request == null) return null;
    if (request.get("any") instanceof List<?> any) answer.with("first", (long) any.indexOf(answer.text("name")));
    return answer.with("op", "done").with("n", request.number("n"));
  }

  private static Message requestFor(Message answer, Collection<Message> open) {
    var fitting = new ArrayList<Message>();
    for (Message request : open) {
      boolean fits = request.text("op").equals(answer.text("op")) && hasName(request, answer.text("name"));
      if (!WAITING.contains(request.text("op"))) return fits ? request : null;
      if (fits) fitting.add(request);
    }
    int older = (int) answer.number("of");
    return older < fitting.size() ? fitting.get(older) : null;
  }

  private static boolean hasName(Message request, String name) {
    if (request.get("any") instanceof List<?> any) return any.contains(name);
    if (request.has("all")) return List.of(name).equals(request.get("all"));
    if (!request.text("name").isEmpty()) return name.equals(request.text("name"));
    return request.get("to") instanceof List<?> to && name.equals(to.get(0) + "/" + to.get(1) + "." + request.text("method"));
  }
}
