package pawl;

import java.util.List;

/**
 * Says what the runs of workflows would do on this code.
 *
 * @param summary a line for each workflow with runs
 * @param misfits the sentences that check would return
 * @param verdicts by workflow, the most frequent first
 * @param omitted counts the runs that were not replayed, such as those outside of the sample
 */
public record Rehearsal(String summary, List<String> misfits, List<Verdict> verdicts, int omitted) {
  /**
   * Counts the runs of a workflow that would do the same.
   *
   * @param workflow its name
   * @param forecast goes_on, new_step, differs, parks, fails, stalls or unknown
   * @param parked whether the runs are parked, and would do this after a resume
   * @param added the new steps that they would run late, at places that they have passed
   * @param step the step that differs, or else the last step before an error
   * @param reason the kind of the difference
   * @param count the number of the runs
   * @param example the id of one of the runs
   * @param detail the two inputs or the error of that run; keep it out of logs
   */
  public record Verdict(
      String workflow, String forecast, boolean parked, List<String> added, String step, String reason, int count, String example, String detail) {}
}
