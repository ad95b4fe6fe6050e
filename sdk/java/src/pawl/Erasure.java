package pawl;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Erases a person's data: the runs that have all of some labels, and a list of actors. Example:
 * {@code new Erasure().label("customer", "ann").actors(List.of(ref(Customer.class, "ann"))).run()}.
 *
 * <p>An Erasure is immutable, so each method that selects more returns a copy.
 */
public final class Erasure {
  /** The workflow and the id of a run. */
  public record Run(String type, String id) {}

  /**
   * What an erasure has erased, or in a dry run would erase.
   *
   * @param invocations the number of runs, calls and undos
   * @param runs the runs, children included
   * @param open those of the runs that had not ended
   * @param filesBy the time by which a running engine has removed the data from its files; empty in a dry run, if nothing was selected, and on
   *     PostgreSQL or Kafka
   */
  public record Erased(int invocations, List<Run> runs, List<Run> open, Optional<Instant> filesBy) {}

  private record Answer(int invocations, List<Run> runs, List<Run> open, Instant files_by) {}

  private final Map<String, String> labels;
  private final List<Ref<?>> actors;

  /** Creates an erasure that selects nothing yet. */
  public Erasure() {
    this(Map.of(), List.of());
  }

  private Erasure(Map<String, String> labels, List<Ref<?>> actors) {
    this.labels = labels;
    this.actors = actors;
  }

  /** Selects the runs that have this label, and all labels that were given before. */
  public Erasure label(String key, String value) {
    var more = new LinkedHashMap<>(labels);
    if (more.put(Objects.requireNonNull(key, "the key of a label"), Objects.requireNonNull(value, "the label " + key)) != null) {
      throw new IllegalArgumentException("the label " + key + " is given twice, and a run has one value for it: make one erasure for each value");
    }
    return new Erasure(more, actors);
  }

  /** Adds actors or runs, whatever labels they have. */
  public Erasure actors(List<? extends Ref<?>> refs) {
    var more = new ArrayList<>(actors);
    more.addAll(List.copyOf(refs));
    return new Erasure(labels, more);
  }

  /** Returns what {@link #run} would erase, and changes nothing. */
  public Erased dryRun() {
    return send(selection().with("dry_run", true));
  }

  /**
   * Cancels the open runs and waits for their undos. Then it removes the runs, with their children, calls and undos, from all lists, histories
   * and later backups, and overwrites the results that {@link Database#transact} has stored for them. Each actor loses its state and its
   * invocations. A workflow must call it in an action.
   *
   * @throws PawlError with the code bad_payload if there is no label and no actor, or an empty label. After any other error or a crash, call it again
   */
  public Erased run() {
    return send(selection());
  }

  private Message selection() {
    var wanted = new Message();
    labels.forEach(wanted::with);
    var named = actors.stream().map(Ref::to).map(to -> new Message().with("type", to.get(0)).with("id", to.get(1))).toList();
    return new Message().with("labels", wanted).with("actors", named);
  }

  private static Erased send(Message selection) {
    Answer done = Schedules.operate("erase", selection, Answer.class);
    return new Erased(done.invocations, done.runs, done.open, Optional.ofNullable(done.files_by));
  }
}
