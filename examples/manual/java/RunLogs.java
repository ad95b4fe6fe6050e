package manual;

import static pawl.Pawl.*;

import pawl.*;

// snippet: summary
class Summary extends Workflow {
  public void run(String notes) {
    append(actOn("summarize", String.class, Summary::summarize, notes, null, Declaration.READ_STEP));
  }

  private static String summarize(String notes, String key) {
    return Partners.streamModel(notes, Pawl::preview);
  }
}
// end of snippet

/** The snippets about the log of a run. */
final class RunLogs {
  private RunLogs() {}

  static void show(Update<String> update) {
    if (update instanceof Update.Entry<String> entry) System.out.println(entry.value());
  }

  static void followSummary() {
    String cursor = "";
    ref(Summary.class, "17").call(Summary::run, "notes");
    // snippet: follow-run
    try (var updates = ref(Summary.class, "17").follow(String.class, cursor)) {
      for (var update : updates) show(update); // ends with the run
    }
    // end of snippet
  }
}
