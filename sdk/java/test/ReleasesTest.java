import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Releases meet an open run. Each case is judged by the effects that the outside has seen. */
@Timeout(300)
class ReleasesTest {
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

  @TempDir Path data;

  record Disk(int size) {}

  record EncryptedDisk(int size, boolean encrypted) {}

  static String perform(String name) {
    return actOn(name, String.class, (what, key) -> EFFECTS.add(what) ? "ok" : "", name);
  }

  @Name("order")
  static class Charging extends Workflow {
    public void run(Disk disk) {
      actOn("charge", String.class, (what, key) -> EFFECTS.add("charge") ? "ok" : "", 1);
      receive("go", Boolean.class);
    }
  }

  @Name("order")
  @FormerStep(was = "charge", is = "collect")
  static class Collecting extends Workflow {
    public void run(EncryptedDisk disk) {
      actOn("collect", String.class, (what, key) -> EFFECTS.add("collect") ? "ok" : "", 1);
      receive("go", Boolean.class);
    }
  }

  @Name("order")
  static class Screening extends Workflow {
    public void run(Disk disk) {
      if (!"ok".equals(perform("screen"))) throw new IllegalStateException("fraud");
      actOn("charge", String.class, (what, key) -> "", 1);
      receive("go", Boolean.class);
    }
  }

  @Name("order")
  static class Typo extends Workflow {
    public void run(Disk disk) {
      try {
        Integer.parseInt("typo");
      } finally {
        cleanUp(() -> perform("unlock"));
      }
    }
  }

  @Name("order")
  static class Mounting extends Workflow {
    public void run(Disk disk) {
      act("create", Disk.class, key -> disk);
      receive("go", Boolean.class);
      receive("mounted", Boolean.class);
    }
  }

  @Name("order")
  static class Encrypting extends Workflow {
    public void run(EncryptedDisk disk) {
      act("create", EncryptedDisk.class, key -> disk);
      perform("audit");
      receive("go", Boolean.class);
    }
  }

  @BeforeEach
  @AfterEach
  void reset() {
    close(Duration.ofMillis(1));
    EFFECTS.clear();
  }

  void deploy(String version, Class<? extends Workflow> code) {
    close(Duration.ofMillis(1));
    connect(new Options().engine("local:" + data + "?durability=process").version(version));
    serve(code);
  }

  String settled(String... statuses) throws InterruptedException {
    for (;; Thread.sleep(10)) {
      String status = runs(Charging.class).list().get(0).status();
      if (List.of(statuses).contains(status)) return status;
    }
  }

  String lead(Class<? extends Workflow> next) throws InterruptedException {
    deploy("v1", Charging.class);
    ref(Charging.class, "1").start(Charging::run, new Disk(1));
    settled("waiting");
    deploy("v2", next);
    ref(Charging.class, "1").offer("go", true, "go");
    return settled("done", "parked") + " " + EFFECTS;
  }

  @Test
  void aFormerName() throws InterruptedException {
    assertEquals("done [charge]", lead(Collecting.class));
  }

  @Test
  void aNewStepBeforeARecordedOneParks() throws InterruptedException {
    assertEquals("parked [charge]", lead(Screening.class));
  }

  @Test
  void aTypoUnderACleanUpHasNoEffect() throws InterruptedException {
    assertEquals("parked [charge]", lead(Typo.class));
    deploy("v1", Charging.class);
    settled("done");
  }

  String accept(String id, boolean dryRun) throws Exception {
    var resume = new ProcessBuilder(System.getenv("PAWL_BIN"), "invocations", "resume", id, "--accept", "recorded", "--dry-run=" + dryRun, "--engine", data.toString());
    return new String(resume.redirectErrorStream(true).start().getInputStream().readAllBytes());
  }

  @Test
  void aRollBackOverAFieldAndAStepIsAcceptedOnce() throws Exception {
    deploy("v1", Mounting.class);
    deploy("v2", Encrypting.class);
    String id = ref(Encrypting.class, "1").start(Encrypting::run, new EncryptedDisk(1, true)).id();
    settled("waiting");
    deploy("v1", Mounting.class);
    ref(Mounting.class, "1").offer("go", true, "go");
    settled("parked");
    String plan = accept(id, true);
    assertTrue(plan.matches("(?s).*@input has changed: its type lacks.*audit has happened.*encrypted does not match.*"), plan);
    accept(id, false);
    assertEquals("waiting", settled("waiting", "parked"));
    deploy("v1", Mounting.class);
    ref(Mounting.class, "1").offer("mounted", true, "mounted");
    assertEquals("done [audit]", settled("done", "parked") + " " + EFFECTS);
  }

  @Test
  void oldCodeDoesNotLoseAMemberOfAnInput() throws InterruptedException {
    deploy("v1", Charging.class);
    runs(Charging.class).list();
    deploy("v2", Collecting.class);
    ref(Collecting.class, "1").start(Collecting::run, new EncryptedDisk(1, true));
    settled("waiting");
    deploy("v1", Charging.class);
    assertTrue(check(List.of(Charging.class)).toString().contains("input.encrypted"));
  }
}
