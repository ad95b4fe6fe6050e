package policies.below;

/** It has the default policy of the package above. */
public class Export extends pawl.Workflow {
  public int run() {
    int[] tries = {0};
    try {
      pawl.Pawl.act("copy", key -> {
        if (++tries[0] < 5) throw new pawl.Retry("busy");
      });
    } catch (RuntimeException spent) {
      // The count tells the policy.
    }
    return tries[0];
  }
}
