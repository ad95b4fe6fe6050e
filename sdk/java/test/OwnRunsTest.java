import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The starts of runs: their answers, their ids, their handles and their inputs. */
@Timeout(300)
class OwnRunsTest {
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();
  static volatile boolean hasBug;

  @TempDir Path data;

  static void perform(Object what) {
    actOn("perform", Boolean.class, (text, key) -> EFFECTS.add(text), what.toString());
  }

  static class Parcel extends Workflow {
    public int run(int hours) {
      if (hasBug) throw new IllegalStateException("a bug");
      if (hours > 0) sleep("on the road", ofHours(hours));
      return hours;
    }
  }

  static Invocation<Integer, RuntimeException> startParcel(int hours, String key) {
    var parcel = ref(Parcel.class, "p");
    return key.isEmpty() ? parcel.start(Parcel::run, hours) : parcel.target(Parcel::run, hours).startNewRun(key);
  }

  @AfterEach
  void reset() {
    close(ofMillis(1));
    EFFECTS.clear();
    hasBug = false;
  }

  void connectAs(String version) {
    close(ofMillis(1));
    connect(new Options().engine("local:" + data + "?durability=process").version(version));
  }

  void deploy(String version, Class<? extends Workflow> code) {
    connectAs(version);
    serve(code, Parcel.class);
  }

  /** Returns the only run of a workflow, once that run has one of the statuses or is at a step with such a name. */
  static Runs.Info reached(Class<? extends Workflow> workflow, String... places) throws InterruptedException {
    for (;; Thread.sleep(10)) {
      for (var run : runs(workflow).list()) {
        if (List.of(places).stream().anyMatch(place -> run.status().equals(place) || run.at().contains(place))) return run;
      }
    }
  }

  static class Asking extends Workflow {
    public boolean run(String key) {
      return startParcel(1, key).began();
    }
  }

  @Test
  void aWorkflowAsksWhetherItsStartHasBegun() {
    Exploration.of(Asking.class, Parcel.class).failures(0).explore(() -> {
      assertTrue(ref(Asking.class, "a").call(Asking::run, ""));
      assertFalse(ref(Asking.class, "b").call(Asking::run, "early"));
      advance(ofHours(2));
      assertFalse(ref(Asking.class, "c").call(Asking::run, ""));
      assertTrue(ref(Asking.class, "d").call(Asking::run, "late"));
    });
  }

  static class AskingTwice extends Workflow {
    public List<Boolean> run() {
      List<Boolean> answers = new ArrayList<>();
      while (answers.size() < 2) {
        perform("pack");
        var started = startParcel(1, "");
        parallel(() -> answers.add(started.began()), () -> perform("mail"));
      }
      receive("go", Boolean.class);
      return answers;
    }
  }

  @Test
  void aReplayThatRunsAheadHasTheAnswers() throws InterruptedException {
    deploy("v1", AskingTwice.class);
    var run = ref(AskingTwice.class, "a").start(AskingTwice::run);
    reached(AskingTwice.class, "go", "parked");
    deploy("v1", AskingTwice.class);
    ref(AskingTwice.class, "a").offer("go", true, "go");
    assertEquals("[true, false] 4", run.result() + " " + EFFECTS.size());
  }

  static class Order extends Workflow {
    public int run(boolean isUnique) {
      return ref(Parcel.class, isUnique ? uniqueId() : id()).start(Parcel::run, 0).result();
    }
  }

  static void orderTwice(boolean isUnique, String... parcels) {
    Exploration.of(Order.class, Parcel.class).failures(0).explore(() -> {
      for (String key : List.of("first", "second")) ref(Order.class, "a").target(Order::run, isUnique).startNewRun(key).result();
      assertEquals(List.of(parcels), runs(Parcel.class).list().stream().map(Runs.Info::id).sorted().toList());
    });
  }

  @Test
  void eachRunHasAUniqueId() {
    orderTwice(true, "a", "a@2");
    assertEquals("not_in_method", assertThrows(PawlError.class, Pawl::uniqueId).code());
  }

  @Test
  void aDroppedStartFailsATestThatEndsAtOnce() {
    String message = assertThrows(AssertionError.class, () -> orderTwice(false, "a")).getMessage();
    assertTrue(message.contains("dropped_start") && !message.contains("@start"), message);
  }

  @Test
  void aHandleBelongsToItsOwnRun() {
    Exploration.of(Parcel.class).failures(0).explore(() -> {
      var began = startParcel(1, "first");
      var found = startParcel(1, "");
      var other = startParcel(2, "");
      assertEquals("key_reused", assertThrows(PawlError.class, other::result).code());
      assertEquals(List.of(false, began.id()), List.of(other.began(), other.id()));
      assertEquals(List.of(1, 1), List.of(began.result(), found.result()));
      var later = startParcel(3, "later");
      for (var handle : List.of(began, found, other, startParcel(1, "first"))) {
        for (var use : List.<Executable>of(handle::result, handle::status, () -> handle.cancel(null))) {
          assertEquals("not_found", assertThrows(PawlError.class, use).code());
        }
      }
      assertEquals("key_reused", assertThrows(PawlError.class, () -> startParcel(4, "later")).code());
      assertEquals(3, later.result());
    });
  }

  static String resultOfParcel(int hours) {
    try {
      return startParcel(hours, "").result().toString();
    } catch (PawlException e) {
      return e.code();
    }
  }

  static class Shipping extends Workflow {
    public String run(int hours) {
      return resultOfParcel(hours);
    }
  }

  static class Shipper extends Actor {
    public String ship(int hours) {
      return resultOfParcel(hours);
    }
  }

  @Test
  void aMethodOrAWorkflowGetsNoResultForAnotherInput() {
    connectAs("v1");
    serve(Shipping.class, Shipper.class, Parcel.class);
    for (int hours : List.of(0, 1)) {
      String want = hours == 0 ? "0" : "key_reused";
      assertEquals(want, ref(Shipper.class, "s").call(Shipper::ship, hours));
      assertEquals(want, ref(Shipping.class, "s" + hours).call(Shipping::run, hours));
    }
  }

  @Test
  void aWaitOutlastsTheBugOfTheStartedRun() throws InterruptedException {
    hasBug = true;
    deploy("v1", Order.class);
    var run = ref(Order.class, "a").start(Order::run, true);
    reached(Parcel.class, "parked");
    hasBug = false;
    deploy("v2", Order.class);
    assertEquals(0, run.result());
  }

  @Name("fee")
  static class Fee extends Workflow {
    record Input(int cents) {}

    public void run(Input input) { perform(input); }
  }

  @Name("fee")
  static class FeeWithCurrency extends Workflow {
    record Input(int cents, String currency) {}

    public void run(Input input) { perform(input); }
  }

  @Name("fee")
  static class RenamedFee extends Workflow {
    record Input(int amount) {}

    public void run(Input input) { perform(input); }
  }

  @Test
  void theInputOfAScheduleHasANewField() throws InterruptedException {
    deploy("v1", Fee.class);
    deploy("v2", FeeWithCurrency.class);
    connectAs("v2"); // no host takes the firing yet
    ref(FeeWithCurrency.class, "a").target(FeeWithCurrency::run, new FeeWithCurrency.Input(5, "JPY")).schedule("once", When.at(now()));
    deploy("v1", Fee.class);
    assertTrue(reached(Fee.class, "parked", "done").why().contains("currency"));
    deploy("v2", FeeWithCurrency.class);
    reached(Fee.class, "done");
    assertEquals(List.of("Input[cents=5, currency=JPY]"), EFFECTS);
  }

  @Test
  void theInputOfAScheduleHasARenamedField() throws InterruptedException {
    connectAs("v1");
    ref(Fee.class, "a").target(Fee::run, new Fee.Input(5)).schedule("once", When.at(now()));
    deploy("v2", RenamedFee.class);
    assertTrue(reached(Fee.class, "parked", "done").why().contains("cents"));
    deploy("v1", Fee.class);
    reached(Fee.class, "done");
    assertEquals(List.of("Input[cents=5]"), EFFECTS);
  }
}
