package pawl;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of code that can behave differently in a replay. Each has its text, and patterns for the start of owner.method(parameters). */
enum Slip {
  CLOCK("reads the clock with %s: write Pawl.now()",
      "java/lang/System\\.(currentTimeMillis|nanoTime)", "java/time/\\w+\\.now\\(", "java/time/(Clock|InstantSource)\\.(instant|millis)",
      "java/util/(Date|GregorianCalendar)\\.<init>\\(\\)", "java/util/Calendar\\.getInstance", "(kotlin/time|kotlinx/datetime)/Clock.*\\.now\\("),
  RANDOM("takes a random value from %s: write Pawl.random(), or make the value in an action",
      "java/lang/(Strict)?Math\\.random", "java/util/(Splittable)?Random\\.<init>\\(\\)", "java/util/concurrent/ThreadLocalRandom\\.current",
      "java/security/SecureRandom\\.", "java/util/random/RandomGenerator\\.(of|getDefault)", "java/util/Collections\\.shuffle\\(Ljava/util/List;\\)",
      "kotlin/random/Random\\$Default\\."),
  UUID("makes an id with %s: write Pawl.uuid()", "java/util/UUID\\.randomUUID"),
  ORDER("depends on the order of a %s, which differs between processes: use a List, a TreeSet or a TreeMap"),
  TIMER("waits with %s, which would wait again in each replay: write Workflow.sleep(name, duration)",
      "java/(lang/Thread|util/concurrent/TimeUnit)\\.sleep", "java/util/concurrent/locks/LockSupport\\.park(Nanos|Until)",
      "java/util/(Timer|concurrent/Scheduled\\w+|concurrent/ForkJoinPool)\\.schedule", "java/util/concurrent/CompletableFuture\\.(delayedExecutor|orTimeout|completeOnTimeout)"),
  THREAD("uses a thread with %s: write parallel or parallelMap",
      "java/lang/Thread(\\$.*)?\\.start", "java/util/concurrent/CompletableFuture\\.\\w+Async", "java/util/.*\\.parallel(Stream)?\\(",
      "java/util/concurrent/(\\w*Executor(Service)?|ForkJoinPool)\\.(execute|submit|invoke)", "kotlin/concurrent/ThreadsKt\\.thread",
      "java/util/stream/Gatherers\\.mapConcurrent"),
  NETWORK("uses the network with %s: move the call into an action, as in actOn(name, type, code, input)",
      "java/net/http/HttpClient\\.send", "java/net/URL\\.(open|getContent)", "java/net/Socket\\.(<init>|connect|get\\w+Stream)",
      "(okhttp3|retrofit2)/Call\\.(execute|enqueue)", "org/apache/(hc|http)/.*HttpClient\\.execute",
      "org/springframework/web/.*/(Rest(Template|Operations|Client)|WebClient)\\.(get|post|put|patch|delete|method|exchange|execute)(For\\w+)?\\("),
  DATABASE("uses a database with %s: move the query into an action, or into db.transactOn",
      "javax?/sql/(DataSource|DriverManager)\\.getConnection", "java/sql/\\w*Statement\\.execute", "(jakarta|javax)/persistence/EntityManager\\.",
      "org/springframework/jdbc/core/.*Jdbc(Template|Operations|Client)\\.", "org/springframework/data/repository/Repository\\.", "org/jooq/DSLContext\\.");

  private final String text;
  private final Pattern[] calls;

  Slip(String text, String... calls) {
    this.text = text;
    this.calls = Stream.of(calls).map(Pattern::compile).toArray(Pattern[]::new);
  }

  /** Returns the slip that a call of a method is. */
  static Optional<Slip> of(Instruction.Member called) {
    return Stream.of(values()).filter(slip -> Stream.of(slip.calls).anyMatch(called::matches)).findFirst();
  }

  String describe(String subject) {
    return text.formatted(subject);
  }
}
