package pawl;

import java.time.Duration;
import java.time.Instant;

/**
 * A schedule in a list. A component that does not apply is null.
 *
 * @param id the id in the reference for which it was set
 * @param next when the next firing is due; null during a pause
 * @param cron for calendar months it has the form "@every 1 months from 2027-01-31T09:00:00"
 * @param overlap allow, skip or wait
 */
public record ScheduleInfo(String id, String name, boolean paused, Instant next, Instant last, Duration every, String cron, String zone, String overlap,
    Duration within) {}
