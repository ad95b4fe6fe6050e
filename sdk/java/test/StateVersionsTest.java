import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Releases meet state of other versions. */
@Timeout(300)
class StateVersionsTest {
  @TempDir Path data;

  record Owner(String name, String mail) {}

  @Name("Card")
  static class First extends Actor {
    int dollars;
    Owner owner;
    ZonedDateTime sold;
    PawlLog<Integer> history;

    public void fill(int amount) {
      dollars = amount;
      owner = new Owner("ann", "ann@example.com");
      sold = ZonedDateTime.parse("2027-01-02T03:00+01:00[Europe/Vienna]");
      history.append(amount);
    }

    @ReadOnly
    public int show() { return dollars; }
  }

  abstract static class Card extends Actor {
    int cents;
    Owner owner;
    ZonedDateTime since;
    String currency = "USD";
    PawlLog<Integer> history;

    public int spend(int amount) {
      if ((cents -= amount) < 0) throw new Failure("not enough funds");
      return cents;
    }

    @ReadOnly
    public String show() { return cents + " " + currency + " " + owner.name() + " " + since.getZone() + " " + history.last(1); }
  }

  record InDollars(int dollars, int bonus, ZonedDateTime sold, String currency) {}

  record Dated(int dimes, ZonedDateTime since, String currency) {}

  record InDimes(int dimes) {}

  record InCents(int cents) {}

  record Nothing() {}

  @Name("Card")
  static class Third extends Card {
    @Conversion(to = 2)
    static Dated toDimes(InDollars old) { return new Dated(10 * (old.dollars() + old.bonus()), old.sold(), old.currency()); }

    @Conversion(to = 3)
    private static InCents toCents(InDimes old) { return new InCents(10 * old.dimes()); }
  }

  @Name("Card")
  @StateVersion(3)
  static class Converted extends Card {}

  @Name("Card")
  static class Fails extends Card {
    @Conversion(to = 2)
    static InCents convert(InDollars old) { throw new IllegalStateException("no rate"); }
  }

  record OnlyName(String name) {}

  record Named(OnlyName owner) {}

  @Name("Card")
  static class Narrows extends Card {
    @Conversion(to = 2)
    static Named convert(Named old) { return old; }
  }

  record Owned(Owner owner) {}

  @Name("Card")
  static class OnlyReads extends Card {
    @Conversion(to = 2)
    static InCents convert(Owned old) { return new InCents(0); }
  }

  record InWords(String cents) {}

  @Name("Card")
  static class Mistypes extends Card {
    @Conversion(to = 2)
    static InWords convert(InDollars old) { return new InWords("many"); }
  }

  @Name("Card")
  static class NotStatic extends Card {
    @Conversion(to = 2)
    InCents convert(Nothing old) { return new InCents(0); }
  }

  <A extends Actor> Ref<A> deploy(Class<A> type) {
    close();
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(type);
    return ref(type, "ann");
  }

  @BeforeEach
  void fill() {
    deploy(First.class).call(First::fill, 50);
  }

  @AfterEach
  void leave() {
    close();
  }

  static void assertMisfit(Class<? extends Actor> type, String text) {
    var misfits = check(List.of(type));
    assertTrue(misfits.size() == 1 && misfits.getFirst().contains(text), misfits.toString());
  }

  @Test
  void aConversionCommitsWithItsMethod() {
    assertEquals(List.of(), check(List.of(Third.class)));
    var ann = deploy(Third.class);
    assertEquals("5000 USD ann Europe/Vienna [50]", ann.call(Third::show));
    assertThrows(Failure.class, () -> ann.call(Third::spend, 9000));
    assertEquals(List.of(), check(List.of(First.class)));
    assertEquals(List.of(4850, 4700), List.of(ann.call(Third::spend, 150), ann.call(Third::spend, 150)));
    assertEquals("4700 USD ann Europe/Vienna [50]", deploy(Converted.class).call(Converted::show));
  }

  @Test
  void olderCodeNeverRunsOnANewerVersion() {
    deploy(Third.class).call(Third::spend, 150);
    assertMisfit(First.class, "the state has version 3");
    var ann = deploy(First.class);
    assertTrue(assertThrows(PawlError.class, () -> ann.call(First::show)).getMessage().contains("the state has version 3"));
  }

  @Test
  void aConversionLosesNothing() {
    assertMisfit(Fails.class, "IllegalStateException: no rate");
    assertMisfit(Narrows.class, "state.owner.mail would be lost");
    assertMisfit(OnlyReads.class, "reads owner");
    assertMisfit(Mistypes.class, "Card.cents is");
    assertMisfit(Converted.class, "no conversion from version 1");
    var ann = deploy(Fails.class);
    assertTrue(assertThrows(PawlError.class, () -> ann.call(Fails::show)).getMessage().contains("no rate"));
    assertEquals(50, deploy(First.class).call(First::show));
  }

  @Test
  void aConversionIsStatic() {
    assertTrue(assertThrows(PawlError.class, () -> check(List.of(NotStatic.class))).getMessage().contains("must be static"));
  }
}
