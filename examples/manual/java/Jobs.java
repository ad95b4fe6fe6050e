package manual;

import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.*;
import pawl.*;

class Invoice extends Workflow {
  public boolean run() { return receive("paid", Boolean.class); }
}

/** The snippets for jobs, which run on a real engine. */
class Jobs {
  static final List<String> COMPARED = new ArrayList<>();

  static void job() {
    // snippet: job
    // A client needs no serve. With Spring, set pawl.host=false.
    ref(Trial.class, "bo").start(Trial::run, "bo@example.org");
    close();
    // end of snippet
  }

  // snippet: every-run
  static void reconcile(Instant since, Instant until, int limit) {
    var page = runs(Invoice.class).since(since).until(until).by("created").limit(limit).page(null);
    if (page.next() != null) {
      var middle = since.plus(Duration.between(since, until).dividedBy(2));
      reconcile(since, middle, limit);
      reconcile(middle, until, limit);
      return;
    }
    for (var run : page.runs()) compareWithBooks(run.id(), run.status());
  }
  // end of snippet

  /** Ends the oldest open run, which so moves to the first page. */
  static void compareWithBooks(String id, String status) {
    var oldest = ref(Invoice.class, "" + COMPARED.size());
    COMPARED.add(id);
    oldest.offer("paid", true, "e1");
    oldest.attach(Invoice::run).result();
  }

  static void main() {
    System.out.println("# job");
    close(); // the earlier scenes host the trial
    job();
    for (var run : runs(Trial.class).id("bo").list()) System.out.println(run.id() + " " + run.status());

    System.out.println("# every-run");
    serve(Invoice.class);
    var since = Instant.now().minusSeconds(1);
    for (int id = 0; id < 60; id++) ref(Invoice.class, "" + id).start(Invoice::run);
    reconcile(since, Instant.now().plusSeconds(1), 20);
    System.out.println(COMPARED.size() + " comparisons of " + new HashSet<>(COMPARED).size() + " runs");
  }
}
