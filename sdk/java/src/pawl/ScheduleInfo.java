package pawl;

import java.time.Duration;
import java.time.Instant;

/**
 * One schedule, as {@link Ref#schedules} and {@link Pawl#schedules} list it. A value that does not apply is null.
 *
 * @param id the id of the actor or workflow on which the schedule was set
 * @param next when the next firing is due; null while the schedule is paused
 * @param cron the cron expression. For {@link When#months} it has the form {@code @every 1 months from 2027-01-31T09:00:00}
 * @param overlap in_order, allow, skip or wait
 * @param within the deadline of each firing
 */
public record ScheduleInfo(String id, String name, boolean paused, Instant next, Instant last, Duration every, String cron, String zone, String overlap,
    Duration within) {}
