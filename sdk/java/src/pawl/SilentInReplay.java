package pawl;

import java.util.logging.Filter;
import java.util.logging.LogRecord;

/**
 * A filter for {@code java.util.logging} that keeps a workflow from logging the same lines again in each replay:
 * {@code logger.setFilter(new SilentInReplay())}. With another logging library, check {@link Pawl#replaying} in your own filter.
 */
public final class SilentInReplay implements Filter {
  /** Creates the filter. */
  public SilentInReplay() {}

  @Override
  public boolean isLoggable(LogRecord record) {
    return !Pawl.replaying();
  }
}
