package pawl;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The connection to the engine, over all reconnects: requests, runs, and the actors in memory. One thread connects and
 * reads, and runs no code of the application. Any thread may send. The link's monitor guards its tables.
 */
class Link {
  private static final int PROTOCOL = 2;
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Set<String> KEYED = Set.of("call", "start", "publish", "offer");

  final CompletableFuture<Void> closed = new CompletableFuture<>();
  volatile PawlError failure; // why the link has ended
  volatile boolean leaving;
  volatile boolean watched; // the program expects its end
  volatile Connection connection;

  final Map<Long, Reply> replies = new LinkedHashMap<>();
  final Map<Long, Run> runs = new HashMap<>();
  final Map<Long, Instance> instances = new HashMap<>();
  final Map<Long, Map<String, Hosted>> rehearsals = new ConcurrentHashMap<>(); // types that the engine may run without any effect
  final Map<Long, Map<String, Layout>> checked = new ConcurrentHashMap<>(); // those and the types without a factory, for their conversions
  private final Map<String, Hosted> types = new LinkedHashMap<>();
  final Deactivations deactivations = new Deactivations();
  private LineWriter writer; // null without a connection
  private int hellos; // unanswered
  private Instant lostAt; // null while the engine answers

  private final Callable<Connection> dial;
  private final Options options;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor(); // the engine limits the number of methods
  private final EngineLog engineLog = new EngineLog();
  private final String keys = UUID.randomUUID() + "-";
  private final AtomicLong numbers = new AtomicLong();

  Link(Callable<Connection> dial, Options options) {
    this.dial = dial;
    this.options = options;
  }

  void start() {
    Threads.daemon("pawl link", this::live).start();
  }

  synchronized void host(List<Hosted> more) {
    for (var hosted : more) {
      if (types.computeIfAbsent(hosted.type.name, name -> hosted).type != hosted.type) {
        throw new PawlError("bad_method", "two classes have the name " + hosted.type.name + ", and Pawl identifies a class by its simple name: give one of them a different name with @Name");
      }
    }
    hello();
  }

  /** Returns the layout of a class. That of a hosted one leaves out the services that its factory knows. */
  synchronized Layout layoutOf(Class<? extends Actor> c) {
    Hosted hosted = types.get(Shape.nameOf(c));
    return hosted != null && hosted.type.of == c ? hosted : new Layout(c, field -> false);
  }

  private void hello() {
    var descriptions = new Message();
    types.forEach((name, hosted) -> descriptions.with(name, hosted.description));
    hellos++;
    send(Message.of("hello").with("v", PROTOCOL).with("sdk", "java").with("full", true).with("erases", true).with("version", options.version).with("runs", options.runs).with("types", descriptions));
  }

  /** Waits until the engine knows all hosted types. */
  synchronized void awaitGreeting() {
    while (failure == null && hellos > 0) sleep(0);
    if (failure != null) throw failure;
  }

  synchronized Pawl.Status status() {
    return new Pawl.Status(writer != null && hellos == 0 && !leaving, instances.size(), runs.size(), replies.size());
  }

  synchronized List<Run> runs() {
    return List.copyOf(runs.values());
  }

  /** Reports whether no other thread is about to send. */
  synchronized boolean quiet() {
    return replies.size() + runs.size() <= 1;
  }

  synchronized void send(Message m) {
    if (writer == null) return;
    writer.add(m.line());
    writer.flush(false);
  }

  /** In an exploration it returns the application's file and line: of an exception, or for null of the caller. */
  String where(Throwable e) {
    return null;
  }

  /** Adds the run and the labels of the calling code to a message. */
  Message addressed(Message m, Run run) {
    Object labels = Context.get().labels();
    if (run != null) m.with("run", run.number);
    if (Context.get().cleansUp()) m.with("clean_up", true);
    return m.with("labels", run != null && labels == run.message.get("labels") ? null : labels).with("where", where(null));
  }

  Reply request(Message m, Run run) {
    return request(m, run, new CompletableFuture<>());
  }

  Reply request(Message m, Run run, CompletableFuture<Message> done) {
    long n = numbers.incrementAndGet();
    if (run == null && m.text("key").isEmpty() && KEYED.contains(m.text("op"))) {
      ForeignThreads.check(m);
      m.with("key", keys + n).with("brief_key", true); // so it counts once
    }
    var reply = new Reply(run, addressed(m.with("n", n), run).line(), done);
    LineWriter out;
    synchronized (this) {
      if (run != null && run.over) throw run.cancellation();
      if (failure != null) throw new PawlError(failure.code(), failure.getMessage());
      replies.put(n, reply);
      if (run != null) run.requests.put(n, m);
      if (run != null && run.isWorkflow()) run.turns.requested();
      if ((out = writer) == null) return reply;
      out.add(reply.line());
    }
    if (run == null || run.ahead == null) out.flush(quiet()); // else the line leaves with the answer to idle
    return reply;
  }

  /** Sends the end of an attempt for which the engine waits before it parks the run. No code is left to get the answer. */
  synchronized void reportWhileParking(Message acted, Run run) {
    if (run.rests && runs.get(run.number) == run) send(addressed(acted.with("n", numbers.incrementAndGet()), run));
  }

  /** Forgets a run, and queues its last line. */
  synchronized void end(Run run, LineWriter out, byte[] line) {
    run.over = true;
    runs.remove(run.number, run);
    dropRequests(run);
    out.add(line);
  }

  /** Asks the engine to end the link when the running methods have ended, or after a time. */
  synchronized void leave(Duration within) {
    if (!leaving) send(Message.of("leave").with("within", within));
    leaving = true;
    notifyAll();
  }

  private void live() {
    var why = new PawlError("outcome_unknown", "the connection was closed before the answer; the request may still run");
    try {
      while (!leaving) {
        try (var c = connection = dial.call()) {
          converse(c);
        } catch (IOException e) {
          pause(e);
        }
      }
    } catch (Throwable e) {
      why = e instanceof PawlError known ? known : new PawlError("unavailable", "the connection to the engine failed: " + e);
    }
    fail(why);
    deactivations.awaitAll(App.GRACE);
    threads.shutdown();
    engineLog.close();
    closed.complete(null);
  }

  private synchronized void fail(PawlError why) {
    failure = why;
    replies.values().forEach(reply -> reply.done().complete(new Message().with("error", why.problem)));
    replies.clear();
    notifyAll();
  }

  private void converse(Connection c) throws IOException {
    try {
      opened();
      while (true) take(Message.parse(c.readLine()));
    } finally {
      c.end();
      abandon().forEach(this::deactivate);
    }
  }

  synchronized void pause(IOException why) throws IOException {
    if (leaving) return;
    if (lostAt == null) {
      lostAt = Instant.now();
      Log.warn("no connection to the engine (" + why.getMessage() + "); trying again for 5 minutes");
    }
    var lost = Duration.between(lostAt, Instant.now()).abs();
    if (lost.compareTo(PATIENCE) > 0) throw new PawlError("outcome_unknown", "no connection to the engine for 5 minutes: " + why.getMessage());
    sleep(Math.min(20 + lost.toMillis() / 4, 1000));
  }

  private void sleep(long milliseconds) {
    try {
      wait(milliseconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PawlError("canceled", "the wait for the engine was interrupted");
    }
  }

  synchronized void opened() throws IOException {
    if (leaving) throw new EOFException();
    writer = new LineWriter(connection);
    hellos = 0;
    hello();
    replies.values().forEach(reply -> writer.add(reply.line()));
    writer.flush(false);
  }

  /** Ends the runs of the connection, and returns its actors. */
  synchronized List<Instance> abandon() {
    if (writer != null) writer.close();
    writer = null;
    runs.values().forEach(run -> cancel(run, false));
    runs.clear();
    var all = List.copyOf(instances.values());
    instances.clear();
    return all;
  }

  /** Handles a message. It wakes other threads outside of the monitor, which they need next. */
  void take(Message m) throws IOException {
    switch (m.text("op")) {
      case "run" -> start(begin(m));
      case "done" -> answered(m).ifPresent(reply -> reply.complete(m));
      default -> control(m);
    }
  }

  /** Runs a branch of a workflow on a thread of its own. */
  void execute(Runnable branch) {
    threads.execute(branch);
  }

  private void start(Run run) {
    try {
      threads.execute(run);
    } catch (OutOfMemoryError e) {
      run.postpone("the process cannot start another thread: give the JVM more memory");
    }
  }

  private synchronized void control(Message m) {
    var run = Optional.ofNullable(runs.get(m.number("run")));
    switch (m.text("op")) {
      case "flush" -> run.ifPresent(r -> threads.execute(r::flush));
      case "cancel" -> run.ifPresent(r -> cancel(r, m.has("rests")));
      case "idle" -> run.ifPresent(r -> r.askIdle(m));
      case "interrupt" -> run.ifPresent(Run::interruptActions);
      case "decode" -> threads.execute(() -> send(AnswerDecoders.verdict(m)));
      case "convert" -> convert(m);
      case "erase" -> answerInThread(() -> Databases.eraseResults(m));
      case "drop" -> Optional.ofNullable(instances.remove(m.number("obj"))).ifPresent(this::deactivate);
      case "log" -> engineLog.add(m);
      case "again", "skip" -> {} // this package has no use for them
      case "ping" -> send(Message.of("pong"));
      case "drain" -> leave(m.has("within") ? Scalars.duration(m.get("within")) : App.GRACE);
      case "hello" -> {
        hellos--;
        lostAt = null;
        notifyAll();
      }
      case "bye" -> {
        if (m.get("error") instanceof Message error) throw new PawlError(error.text("code"), error.text("message"));
      }
      default -> throw new PawlError("bad_payload", "the engine sends the unknown op " + m.text("op") + ": update the dependency pawl");
    }
  }

  private void convert(Message m) {
    Map<String, ? extends Layout> code = m.has("rehearsal") ? checked.getOrDefault(m.number("rehearsal"), Map.of()) : types;
    Layout layout = code.get(m.text("type"));
    answerInThread(() -> Conversions.answer(layout, m));
  }

  private void answerInThread(Supplier<Message> work) {
    var asking = writer;
    threads.execute(() -> {
      Message answer = work.get();
      synchronized (this) {
        if (writer == asking) send(answer); // on a later connection, its number would be that of another request
      }
    });
  }

  private synchronized Run begin(Message m) {
    List<String> to = m.get("to");
    var code = m.has("rehearsal") ? rehearsals.get(m.number("rehearsal")) : types;
    Function<Long, Instance> make = obj -> new Instance(code.get(to.get(0)), to.get(1));
    boolean kept = m.has("obj") && !m.text("method").equals(Workflow.METHOD); // each attempt of a workflow has a new object
    var run = new Run(this, writer, kept ? instances.computeIfAbsent(m.number("obj"), make) : make.apply(0L), m);
    if (m.has("state")) run.instance.incoming.set(m.get("state"));
    runs.put(run.number, run);
    return run;
  }

  synchronized Optional<Reply> answered(Message m) {
    var reply = replies.remove(m.number("n"));
    if (reply != null && reply.run() != null) {
      reply.run().requests.remove(m.number("n"));
      if (m.has("state")) reply.run().instance.incoming.set(m.get("state"));
    }
    return Optional.ofNullable(reply);
  }

  /** Ends the waits of a run that no longer counts. */
  synchronized void cancel(Run run, boolean rests) {
    run.cancel(rests);
    dropRequests(run);
  }

  private void dropRequests(Run run) {
    for (long n : run.requests.keySet()) replies.remove(n).done().completeExceptionally(run.whyOver());
    run.requests.clear();
  }

  private void deactivate(Instance instance) {
    if (instance.hosted.deactivates) deactivations.begin(instance, threads);
  }
}
