package pawl;

import java.util.List;

/** The ids of the runs that {@link Ref#backfillSchedule} has started, and of those that it has found, the earliest first. */
public record Backfilled(List<String> started, List<String> found) {}
