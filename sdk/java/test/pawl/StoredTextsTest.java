package pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Stored runs have these texts. Add entries, and change none. */
class StoredTextsTest {
  @Test
  void stayByteForByte() {
    var golden = Map.of(
        "missingClass", "class <0>",
        "lostField", "member <0>",
        "lostFieldOfCallee", "member <0><1>",
        "narrowFailures", "only declared errors are failures since <0>",
        "formerHandler", "a handler of an earlier Pawl",
        "stepInTransaction", "a step in a transaction",
        "rolledBack", "rolled back <0>");
    assertEquals(golden, Stream.of(StoredTexts.class.getDeclaredMethods()).collect(Collectors.toMap(m -> m.getName(),
        m -> Unchecked.call(() -> m.invoke(null, IntStream.range(0, m.getParameterCount()).mapToObj(i -> "<" + i + ">").toArray())))));
  }
}
