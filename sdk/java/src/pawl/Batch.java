package pawl;

import java.time.Duration;

/**
 * Says when {@link Workflow#receiveBatch} stops collecting events: as soon as one of these limits is reached. The times count from when the
 * events were sent. If both times are null, the wait ends as soon as there is one event, and returns the events that are stored by then.
 *
 * @param most the most events in a batch, from 1 to 1,000. A batch also ends with the event that brings its size to 1 MiB
 * @param quiet ends the batch when no further event arrives for this long; null for no such limit
 * @param longest ends the batch this long after its first event; null for no such limit
 */
public record Batch(int most, Duration quiet, Duration longest) {
  Message members() {
    return new Message().with("most", (long) most).with("quiet", quiet).with("longest", longest);
  }
}
