package pawl;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Passes the warnings and errors of the engine to the logger, in order. It has a thread of its own, since a handler may block or use Pawl. */
final class EngineLog {
  private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> Threads.daemon("pawl log", task));

  void add(Message line) {
    thread.execute(() -> {
      if (line.text("level").equals("error")) Log.error(textOf(line), null);
      else Log.warn(textOf(line));
    });
  }

  private static String textOf(Message line) {
    if (!(line.get("attributes") instanceof List<?> pairs) || pairs.isEmpty()) return line.text("text");
    return line.text("text") + ": " + pairs.stream().map(pair -> attribute((List<?>) pair)).collect(Collectors.joining(" "));
  }

  private static String attribute(List<?> pair) {
    String value = String.valueOf(pair.get(1));
    return pair.get(0) + "=" + (value.matches("[^\\s\"=]+") ? value : Json.of(value).text());
  }

  /** Waits until the queued lines are logged. */
  void close() {
    thread.shutdown();
    Unchecked.call(() -> thread.awaitTermination(App.GRACE.toSeconds(), TimeUnit.SECONDS));
  }
}
