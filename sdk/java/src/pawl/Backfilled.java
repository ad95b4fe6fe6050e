package pawl;

import java.util.List;

/**
 * The result of {@link Ref#backfillSchedule}. Both lists have the earliest firing first.
 *
 * @param started the ids of the runs that the backfill started
 * @param found the ids of the runs that already existed
 */
public record Backfilled(List<String> started, List<String> found) {}
