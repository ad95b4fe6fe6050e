package pawl;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The check before a deployment, which serve also makes. The engine compares the names, and sends samples of the recorded values. */
final class Check {
  private record Sample(String type, String field, String method, boolean map, String where, Json value) {}

  private record Result(List<String> misfits, List<Sample> samples, String summary) {}

  private record NoInput() {}

  private Check() {}

  static List<String> of(Collection<Class<? extends Actor>> classes, List<String> ignore) {
    return Rehearser.onRecordedData(link -> request(link, classes.stream().map(link::layoutOf).map(Check::runnable).toList(), ignore));
  }

  static List<String> ofLayouts(List<? extends Layout> layouts, List<String> ignore) {
    return Rehearser.onRecordedData(link -> request(link, layouts, ignore));
  }

  private static List<String> request(Link link, List<? extends Layout> layouts, List<String> ignore) {
    Message request = Message.of("check").with("ignore", ignore).with("sample", System.getenv("PAWL_CHECK_SAMPLE"));
    Result result = Rehearser.requestWithCode(link, layouts, request, Result.class);
    if (result.summary != null) System.err.println(result.summary);
    return misfits(result, layouts, ignore);
  }

  /** Gives a workflow that is not hosted its plain constructor, unless the class needs a factory. */
  private static Layout runnable(Layout layout) {
    if (layout instanceof Hosted || !layout.type.isWorkflow) return layout;
    try {
      var plain = Hosted.of(layout.type.of.asSubclass(Actor.class), Actor.Factory.PLAIN);
      if (plain.services(plain.make("check")).stream().allMatch(Objects::nonNull)) return plain;
      throw new PawlError("bad_method", "a field with a service is null: pass a factory");
    } catch (PawlError e) {
      Log.warn("the open runs of " + layout.type.name + " are not rehearsed: " + e.getMessage());
      return layout;
    }
  }

  /** Returns the names in PAWL_CHECK_IGNORE. */
  private static List<String> changedOnPurpose() {
    return Stream.of(System.getenv().getOrDefault("PAWL_CHECK_IGNORE", "").split("[\\s,]+")).filter(name -> !name.isEmpty()).toList();
  }

  /** Logs the misfits of types that a link started to host. After a second it continues in the background. */
  static void warn(Link link, List<? extends Layout> hosted) {
    var ignore = changedOnPurpose();
    if (hosted.isEmpty() || ignore.contains("*")) return;
    var thread = new Thread(() -> {
      try {
        var types = new Message();
        hosted.forEach(layout -> types.with(layout.type.name, layout.description));
        Message request = Message.of("check").with("serving", true).with("types", types).with("ignore", ignore);
        Result result = link.request(request, null).value(Codec.of(Result.class), null);
        misfits(result, hosted, ignore).forEach(Log::warn);
      } catch (RuntimeException e) {
        if (link.failure == null) Log.warn("cannot compare the classes with the recorded data: " + e.getMessage());
      }
    }, "pawl check");
    thread.setDaemon(true);
    thread.start();
    try {
      thread.join(1000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static List<String> misfits(Result result, List<? extends Layout> all, List<String> ignore) {
    var layouts = new LinkedHashMap<String, Layout>();
    all.forEach(layout -> layouts.put(layout.type.name, layout));
    var misfits = new LinkedHashMap<String, String>();
    for (var sample : result.samples) {
      String name = sample.type + "." + Objects.requireNonNullElse(sample.field, sample.method);
      try {
        if (!ignore.contains(name)) decodeStrictly(layouts.get(sample.type), sample);
      } catch (PawlError e) {
        misfits.putIfAbsent(name, name + " does not fit " + sample.where + ": " + Mismatch.withoutValues(e.getMessage()));
      }
    }
    return Stream.concat(result.misfits.stream(), misfits.values().stream()).toList();
  }

  private static void decodeStrictly(Layout layout, Sample sample) {
    String path = Objects.requireNonNullElse(sample.field, "input");
    Codec codec = sample.field == null ? layout.type.named(sample.method).input() : codecOfField(layout, sample);
    if (codec != null) codec.read(path, sample.value);
    String owner = Objects.requireNonNullElse(sample.field, sample.method);
    var lacks = (codec == null ? Codec.of(NoInput.class) : codec).lacks(sample.value, member -> layout.removed.contains(owner + "." + member), value -> true);
    if (!lacks.isEmpty()) throw new PawlError("bad_state", path + "." + lacks.getFirst().path() + " would be lost");
  }

  private static Codec codecOfField(Layout layout, Sample sample) {
    for (var cell : layout.cells) if (!sample.map && cell.name().equals(sample.field)) return cell.codec();
    for (var map : layout.maps) if (sample.map && map.field().getName().equals(sample.field)) return map.value();
    for (var log : layout.logs) if (sample.map && log.field().getName().equals(sample.field)) return log.entry();
    throw new PawlError("bad_state", "the field changed to or from a PawlMap or a PawlLog");
  }
}
