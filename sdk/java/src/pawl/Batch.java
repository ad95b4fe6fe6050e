package pawl;

import java.time.Duration;

/**
 * Says when a batch of events is complete: as soon as one of its limits is reached. The times count from the moments at which the
 * events were sent. Without both times, a batch has the events that are there. See {@link Workflow#receiveBatch}.
 *
 * @param most the events of a full batch, from 1 to 1,000. A batch is also full with the event that reaches 1 MiB
 * @param quiet the time without a further event, or null for no such limit
 * @param longest the time after the first event, or null for no such limit
 */
public record Batch(int most, Duration quiet, Duration longest) {
  Message members() {
    return new Message().with("most", (long) most).with("quiet", quiet).with("longest", longest);
  }
}
