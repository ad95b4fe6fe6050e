package pawl;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Lets the engine replay the runs of workflows on the code of this process, without any effect. */
final class Rehearser {
  private static final AtomicLong NUMBERS = new AtomicLong();

  private Rehearser() {}

  static List<Hosted> code(Actor.Factory factory, Collection<Class<? extends Actor>> classes) {
    return classes.stream().map(c -> Hosted.of(c, factory)).toList();
  }

  static Rehearsal ofEngine(List<Hosted> code, int sample, List<String> ignore) {
    Message request = Message.of("rehearse").with("sample", Integer.toString(sample)).with("ignore", ignore);
    return onRecordedData(link -> requestWithCode(link, code, request, Rehearsal.class));
  }

  /** Replays a saved run beside an empty engine. */
  static Rehearsal ofFile(List<Hosted> code, Path file, List<String> ignore) throws IOException {
    Message request = Message.of("rehearse").with("file", Files.readString(file)).with("ignore", ignore);
    return onEmptyEngine(link -> requestWithCode(link, code, request, Rehearsal.class));
  }

  /** Uses the link of the process, or an empty engine in place of a data directory that does not exist. */
  static <T> T onRecordedData(Function<Link, T> use) {
    Path missing = App.missingDirectory();
    if (missing == null) return use.apply(App.link());
    Log.warn("the data directory " + missing + " does not exist, so there is nothing to check: is that the application's engine?");
    return Unchecked.call(() -> onEmptyEngine(use));
  }

  private static <T> T onEmptyEngine(Function<Link, T> use) throws IOException {
    Path directory = Files.createTempDirectory("pawl-");
    var variables = Map.of("PAWL_ENGINE", directory.toString(), "PAWL_OUTBOX", "", "PAWL_EMBED_TEMPORARY", "1");
    var link = new Link(() -> Dialer.child(List.of(), variables), new Options());
    link.start();
    try {
      return use.apply(link);
    } finally {
      link.leave(App.GRACE);
      link.closed.join();
      try (var files = Files.walk(directory)) {
        files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
      }
    }
  }

  /** Returns the answer to a request that describes types. The engine may meanwhile run the workflows that have a factory. */
  static <T> T requestWithCode(Link link, List<? extends Layout> layouts, Message request, Class<T> answer) {
    var types = new Message();
    var code = new HashMap<String, Hosted>();
    var checked = new HashMap<String, Layout>();
    var without = new ArrayList<String>();
    for (var layout : layouts) {
      types.with(layout.type.name, layout.description);
      checked.put(layout.type.name, layout);
      if (layout instanceof Hosted hosted) code.put(layout.type.name, hosted);
      else without.add(layout.type.name);
    }
    long number = NUMBERS.incrementAndGet();
    link.rehearsals.put(number, code);
    link.checked.put(number, checked);
    T found = link.request(request.with("types", types).with("rehearsal", number).with("without", without), null).value(Codec.of(answer), null);
    link.rehearsals.remove(number); // after an interrupt, further runs may come
    link.checked.remove(number);
    return found;
  }
}
