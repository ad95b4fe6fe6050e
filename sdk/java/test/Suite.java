import static pawl.Pawl.*;

import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import pawl.*;

/** The actor type of the conformance suite. */
@Idle(seconds = 60)
public class Suite extends Actor {
  static class Refused extends Failure {
    final int left;

    Refused(int left) {
      super("no");
      this.left = left;
    }
  }

  @Name("suite.named")
  static class Named extends Exception {
    Named() { super("no"); }
  }

  record Claim(long amount) {}

  @Name("flow")
  @Keep(seconds = 60)
  @LimitRuns("FLOWS")
  static class Flow extends Workflow {
    static final Limit FLOWS = Limit.named("flows").atOnce(1000).share("tenant").each(500);
    static final Duration MINUTE = Duration.ofMinutes(1);

    public Object run(String how) {
      return switch (how) {
        case "nap" -> nap();
        case "batch" -> {
          var notes = askBatch("note", Long.class, new Batch(3, MINUTE, null), null);
          notes.reply(notes.await().size());
          yield notes.await();
        }
        case "progress" -> act("copy", Long.class, key -> {
          long page = savedProgress(Long.class).orElse(0L);
          saveProgress(page + 1);
          commitProgress(page + 2);
          return page;
        });
        case "token" -> act("set", String.class, key -> tryToken());
        case "withdraw" -> ref(Flow.class, "b").cancelRunOrWait("withdrawn");
        case "note" -> {
          ref(Flow.class, "b").target(Flow::run, "batch").offerOrStartNext("note", 4, "evt");
          yield "noted";
        }
        case "request" -> act("ask", Long.class, key -> ref(Flow.class, "b").request("note", 4, key, Long.class, MINUTE));
        case "receive" -> paid();
        case "child" -> B.target(Suite::add, 2L).within(MINUTE).delegate("y", null, B.target(Suite::add, -2L)).await();
        case "all" -> all(B.delegate("x", Suite::add, 1L), ref(Flow.class, "b").delegate("y", Flow::run, "nap"))
            .stream().map(r -> r.name() + "=" + (r.error() == null ? r.value() : r.error().code())).toList();
        case "any" -> {
          var x = B.delegate("x", Suite::add, 1L);
          yield any(timer("limit", MINUTE), x).name();
        }
        case "charge" -> List.of(actOn("charge", String.class, (order, key) -> order + " " + key, "order"), now().toEpochMilli(), replaying());
        case "claim" -> receive("claim", Claim.class).amount();
        case "deliver" -> ref(Flow.class, uniqueId()).start(Flow::run, "nap").began();
        case "draw" -> List.of(random(), uuid("order").toString(), uuid("order").toString());
        case "clean" -> {
          cleanUp(() -> act("delete", Boolean.class, key -> cancelled() || Thread.interrupted()));
          dropUndos();
          yield how;
        }
        case "patch" -> patched("audit");
        default -> ref(this).tail(Flow::run, "nap");
      };
    }

    String nap() {
      try {
        sleep("nap", MINUTE);
        return "awake";
      } catch (Exception e) {
        B.call(Suite::echo, "caught");
        throw e;
      }
    }

    String paid() {
      try {
        return "paid=" + receive("paid", Long.class, MINUTE);
      } catch (Expired e) {
        return "paid=" + e.code();
      }
    }
  }

  static final Ref<Suite> B = ref(Suite.class, "b");
  static final Target<Long, RuntimeException> ADD = B.target(Suite::add, 1L), UNDO = B.target(Suite::add, -1L);
  static final Limit BANK = Limit.named("bank").atOnce(2).rate(100, Duration.ofMinutes(1)).share("tenant").each(1);
  static final Limit LLM = Limit.named("llm").share("tenant").rateEach(900, Duration.ofMinutes(1));
  static final Backoff PATIENT = new Backoff().attempts(2).first(Duration.ofSeconds(1)).max(Duration.ofMinutes(1)).timeout(Duration.ofMillis(200)).on(Refused.class);
  static final Index<Suite, Long> SUMS = index(Suite.class, "sum", Long.class);

  @Indexed @Was("total") long sum;
  final List<Object> items = new ArrayList<>();
  Instant at = Instant.EPOCH;
  byte[] raw = {};
  PawlMap<String, Integer> entries;
  PawlLog<Integer> lines;
  transient int visits;

  public static void main(String[] arguments) {
    serve(Suite.class, Flow.class);
    await();
  }

  @Override
  protected void activate() {
    if (id().equals("broken")) throw new Refused(3);
    visits += 100;
  }

  @Override
  protected void deactivate() {
    if (id().equals("loud")) B.target(Suite::echo, "gone").start();
  }

  public Object echo(Object input) { return input; }
  public long add(long n) { return sum += n; }
  @ReadOnly public long peek(long n) { return sum += n; }
  public void push(String item) { items.add(item); }
  public int visit() { return ++visits; }
  public Integer fetch(String key) { return entries.get(key); }
  public List<String> scan() { return entries.entries().map(Object::toString).toList(); }
  public long launch() { return ADD.start("k", Duration.ofSeconds(1)).result(); }
  public long book() { return ADD.once("book", UNDO); }
  public void propose() { ref(Suite.class, "b").offer("paid", 5, "evt"); }
  public Object gathered(List<Result<Long>> results) { return results.stream().map(this::won).toList(); }
  public Object won(Result<Long> r) { return r.name() + "=" + (r.error() == null ? r.value() : r.error().code()); }

  public Object decided(Answer<Long> answer) { return answer.error() == null ? answer.value() : answer.error().code(); }
  @Limited("BANK") public String limited() { return act("charge", String.class, key -> key, null, BANK); }
  public Object having(long value) { return SUMS.find(value).map(f -> List.of(f.ref().id(), f.value(), f.cursor())).toList(); }
  public Object tally() { return SUMS.count().entrySet().stream().map(e -> List.of(e.getKey(), e.getValue())).toList(); }

  public Object recent(int n) { return List.of(lines.size(), lines.last(n)); }
  public void speak() { act("speak", key -> { lines.preview("hi"); }); }

  public long wipe(int unused) {
    clearState();
    return sum;
  }

  public void note(int n) {
    lines.append(n);
    lines.trim(5);
  }

  public List<String> observe(String how) throws Exception {
    var seen = new java.util.concurrent.FutureTask<>(() -> {
      var texts = new ArrayList<String>();
      try (Feed<?> feed = how.equals("follow") ? B.follow("lines", Integer.class, "c0") : B.watch(Suite::peek, 0L)) {
        for (var values = feed.iterator(); texts.size() < 3; ) {
          Object u = values.next();
          if (u instanceof Update.Entry<?> e) u = "entry " + e.cursor() + " " + e.value();
          texts.add(u instanceof Update.Preview<?> p ? "preview " + p.cursor() + " " + p.text() : u.toString());
        }
      }
      return texts;
    });
    new Thread(seen).start(); // which belongs to no method
    try {
      return seen.get();
    } catch (java.util.concurrent.ExecutionException e) {
      throw (Exception) e.getCause();
    }
  }

  public String between(Object[] range) {
    return SUMS.after((String) range[2]).find((Long) range[0], (Long) range[1]).findFirst().orElseThrow().ref().id();
  }

  public void tidy() { ref(this).defer(Suite::tidied); }
  public String tidied(Answer<Void> end) { return end.error() == null ? "fine" : end.error().code(); }
  public void halt() { B.cancel("enough"); }

  public String supervise() {
    var invocation = B.target(Suite::add, 1L).within(Duration.ofMinutes(5)).start();
    var s = invocation.status();
    invocation.cancel("enough");
    return String.join(" ", s.status(), s.why(), s.actor(), s.method(), s.step() + " " + s.attempts() + " " + s.deadline().getEpochSecond());
  }

  public Object linger(boolean keep) {
    try {
      return B.call(Suite::echo, act("work", String.class, key -> {
        try {
          Thread.sleep(60_000);
        } catch (InterruptedException e) {
          if (!keep) throw e;
          Thread.currentThread().interrupt(); // it must not reach the method
        }
        return "partial";
      }));
    } catch (PawlError e) {
      return B.call(Suite::echo, e.code() + ": " + e.getMessage());
    }
  }

  public String persist(String how) {
    try {
      return act("work", String.class, key -> {
        if (!how.equals("hang")) throw new Refused(3);
        while (!cancelled()) Thread.onSpinWait();
        return "late";
      }, null, PATIENT, BANK, LLM.cost(30));
    } catch (RuntimeException e) {
      return e.getMessage() + (outcomeUnknown(e) ? ", in doubt" : "");
    }
  }

  public long monthly() {
    ref(this).target(Suite::monthly).schedule("bill", When.months(3, "Europe/Vienna").from(due().orElseThrow()));
    return due().orElseThrow().getEpochSecond();
  }

  public void hourly() {
    var nap = ref(Flow.class, "a").target(Flow::run, "nap");
    var alone = When.cron("@hourly").overlap(When.Overlap.SKIP);
    nap.schedule("alone", alone);
    nap.schedule("together", alone.overlap(When.Overlap.ALLOW));
    nap.schedule("plain", alone.overlap(When.Overlap.IN_ORDER));
  }

  public String tend() {
    var of = ref(Flow.class, schedules(Flow.class).get(1).id());
    of.pauseSchedule("s");
    String run = of.triggerSchedule("s");
    var done = of.backfillSchedule("s", Instant.EPOCH, Instant.ofEpochSecond(86_400), true);
    of.target(Flow::run, "nap").schedule("s", When.cron("@hourly").within(Duration.ofMinutes(1)));
    return run + done.started().get(0);
  }

  public void nightly() {
    ref(this).target(Suite::limited).schedule("nightly", When.cron("@daily", "Europe/Vienna").misfire(When.Misfire.NONE));
  }

  public Object about() {
    var run = current().orElseThrow();
    return List.of(id(), run.invocation(), run.step(), run.attempt(), label("tenant").orElse(""), undoneId());
  }

  public long touch() {
    raw = ByteBuffer.allocate(2 * raw.length).put(raw).put(raw).array();
    return at.getEpochSecond();
  }

  public void store() {
    entries.clear();
    entries.put("k", 1);
    entries.remove("j");
  }

  public void fail(String how) throws Named {
    items.add(++sum);
    if (how.equals("named")) throw new Named();
    throw error(how);
  }

  static final Semaphore WOKEN = new Semaphore(0);
  static final Semaphore TRIED = new Semaphore(0);

  public void outlive() {
    ignoreErrors(ADD::call);
    WOKEN.acquireUninterruptibly();
    Thread.interrupted();
    ignoreErrors(ADD::tell);
    ignoreErrors(() -> ADD.schedule("s", When.every(Duration.ofMinutes(1))));
    ignoreErrors(ADD::call);
    TRIED.release();
  }

  public String wake() {
    WOKEN.release();
    TRIED.acquireUninterruptibly();
    return "tried";
  }

  private static void ignoreErrors(Runnable code) {
    try {
      code.run();
    } catch (RuntimeException ignored) {
      // the method continues, as careless code would
    }
  }

  public Object rescue() {
    try {
      return ADD.call();
    } catch (Refused e) {
      return e.getMessage() + ": " + e.left;
    }
  }

  public Object misuse(String how) {
    sum++;
    switch (how) {
      case "field" -> items.add(new Object());
      case "tail" -> ADD.tail();
      case "target" -> B.tell(suite -> suite.add(1));
    }
    return how.equals("result") ? new Object() : how;
  }

  public long nest() {
    sum += 10;
    return B.call(Suite::add, 1L) + sum;
  }

  public long next(String to) {
    sum++;
    return (to.isEmpty() ? ref(this) : ref(Suite.class, to)).tail(Suite::add, 3L);
  }

  public void send(String how) {
    switch (how) {
      case "tell" -> ADD.tell();
      case "label" -> withLabel("tenant", "y", ADD::tell);
      case "later" -> B.later(Duration.ofMinutes(15), Suite::add, 1L);
      case "at" -> ADD.later(Instant.EPOCH);
      case "every" -> ADD.schedule("s", When.every(Duration.ofMinutes(1)));
      case "cron" -> ADD.schedule("s", When.cron("0 2 * * *", "Europe/Vienna"));
      case "unschedule" -> ref(this).unschedule("s");
      case "topic" -> {
        var topic = new Topic<Long>("t");
        topic.subscribe(ref(this), Suite::add);
        topic.publish(1L);
        topic.unsubscribe(ref(this));
      }
    }
    if (how.equals("tell") || how.equals("label")) B.tell(Suite::add, 2L);
  }

  public String perform(String how) {
    return act("work", String.class, key -> {
      if (how.equals("key")) return key;
      if (how.equals("read")) return "" + (B.call(Suite::peek, 0L) + SUMS.count().get(9L) + B.readLog("lines", Integer.class, 2).mapToInt(Map.Entry::getValue).sum());
      if (how.equals("long")) {
        saveProgress(1);
        Thread.sleep(Long.MAX_VALUE);
      }
      if (how.equals("tell")) ADD.tell();
      else if (how.equals("answer")) B.answer("ok", 1);
      else throw error(how);
      return null;
    }, UNDO);
  }

  public Object inquire() { return ask("ok", Long.class, "subject", Duration.ofMinutes(1)).await(); }

  private static RuntimeException error(String how) {
    return switch (how) {
      case "refused" -> new Refused(3);
      case "later" -> new Retry("busy", Duration.ofSeconds(5));
      case "again" -> new Retry("busy");
      case "busy" -> new NotDone("busy", Duration.ofSeconds(5));
      case "network" -> new IllegalStateException(new ConnectException());
      default -> new IllegalStateException("boom");
    };
  }
}
