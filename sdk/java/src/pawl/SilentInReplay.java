package pawl;

import java.util.logging.Filter;
import java.util.logging.LogRecord;

/** Drops the records of a workflow while {@link Pawl#replaying} is true: {@code logger.setFilter(new SilentInReplay())}. */
public final class SilentInReplay implements Filter {
  public SilentInReplay() {}

  @Override
  public boolean isLoggable(LogRecord record) {
    return !Pawl.replaying();
  }
}
