package policies.below;

import java.util.concurrent.atomic.AtomicInteger;

/** It has the default policy of the package above. */
public class Export extends pawl.Workflow {
  public static final AtomicInteger TRIES = new AtomicInteger();

  public void run() {
    pawl.Pawl.act("copy", key -> {
      if (TRIES.incrementAndGet() < 5) throw new pawl.Retry("busy");
    });
  }
}
