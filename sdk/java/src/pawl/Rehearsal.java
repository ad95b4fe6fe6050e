package pawl;

import java.util.List;

/**
 * A prediction of what the open and parked runs would do if you deployed this code. Get it from {@link Pawl#rehearse}.
 *
 * @param summary a text with one line for each workflow that has runs
 * @param misfits one sentence for each problem, as {@link Pawl#check} would return them
 * @param verdicts the predictions by workflow, the most frequent first
 * @param omitted the number of runs that were not replayed, such as those outside of the sample
 */
public record Rehearsal(String summary, List<String> misfits, List<Verdict> verdicts, int omitted) {
  /**
   * A group of runs of one workflow that would all do the same on this code.
   *
   * @param workflow the name of the workflow
   * @param forecast {@code goes_on} (the runs continue), {@code new_step}, {@code differs} (nondeterministic replay), {@code parks},
   *     {@code fails}, {@code stalls} or {@code unknown}
   * @param parked true if the runs are parked, and would do this after a resume
   * @param added the new steps that the runs would execute late, because they are already past those points in the code
   * @param step the step that does not match the record, or else the last step before an error
   * @param reason the kind of mismatch
   * @param count the number of runs in the group
   * @param example the id of one of the runs
   * @param detail the recorded and the new input, or the error, of that run. It can contain user data, so keep it out of logs
   */
  public record Verdict(
      String workflow, String forecast, boolean parked, List<String> added, String step, String reason, int count, String example, String detail) {}
}
