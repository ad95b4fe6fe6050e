package pawl;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** These tables test all four languages. The tests run in the folder sdk. */
class SharedTablesTest {
  @Test
  void durationsAreReadAsTheEngineReadsThem() throws IOException {
    var cases = new ObjectMapper().readTree(new File("../internal/sys/human/testdata/durations.json"));
    assertAll(cases.propertyStream().map(c -> () -> assertEquals(c.getValue().isNull() ? null : c.getValue().asDouble(), seconds(c.getKey()), c.getKey())));
  }

  private static Double seconds(String text) {
    var duration = Durations.parse(text);
    return duration == null ? null : duration.toNanos() / 1e9;
  }

  @Test
  void aSettingIsNotNegative() {
    assertThrows(PawlError.class, () -> Durations.ofSetting("PAWL_SUSPEND_AFTER", "-5s"));
  }

  @Test
  void sqlStatesHaveTheClassesThatTheEngineGivesThem() throws IOException {
    for (var row : new ObjectMapper().readTree(new File("../internal/rules/sqlstate/testdata/classes.json")).properties()) {
      for (var entry : row.getValue()) {
        String[] severityAndState = entry.asText().split(" ");
        var wrapped = new RuntimeException(new SQLException(severityAndState[0] + ": it has failed", severityAndState[1]));
        assertEquals(row.getKey(), SqlState.classOf(wrapped).name().toLowerCase(Locale.ROOT), entry.asText());
      }
    }
  }
}
