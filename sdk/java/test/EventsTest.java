import static java.time.Duration.*;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import pawl.*;

/** Replies, batches, next runs and cancels that wait, on virtual time. */
class EventsTest {
  static final Ref<Sums> SUMS = ref(Sums.class, "a");
  static final Map<String, String> MAILS = Collections.synchronizedMap(new LinkedHashMap<>()); // by their keys

  static class Sums extends Workflow {
    public int run(int sum) {
      while (true) {
        var add = ask("add", Integer.class, null, null);
        if (add.await() == 0) return sum;
        add.reply(sum += add.await());
      }
    }
  }

  static class Asker extends Workflow {
    public int run() {
      return act("ask", Integer.class, key -> SUMS.request("add", 5, key, Integer.class, null));
    }
  }

  record Note(int number) {}

  static class Digest extends Workflow {
    public void run(String to) {
      List<Note> notes = receiveBatch("note", Note.class, new Batch(2, ofMinutes(5), null));
      act("mail", String.class, key -> MAILS.computeIfAbsent(key, unsent -> to + " " + notes.stream().map(Note::number).toList()));
      sleep("mailing", ofHours(1));
    }
  }

  record Odd(int number) {
    Odd {
      if (number % 2 == 0) throw new IllegalArgumentException(number + " is even");
    }
  }

  static class Tally extends Workflow {
    public String run() {
      try {
        return receiveBatch("count", Odd.class, new Batch(3, ofMinutes(1), null)).toString();
      } catch (RejectedEvents e) {
        return e.code() + " " + e.accepted(Odd.class) + " " + e.reasons().stream().map(reason -> reason.contains("2 is even")).toList();
      }
    }
  }

  static class Claim extends Workflow {
    public void run() {
      sleep("review", ofDays(1));
    }
  }

  static <T> T fake(Class<T> type, InvocationHandler methods) {
    return type.cast(Proxy.newProxyInstance(EventsTest.class.getClassLoader(), new Class<?>[] {type}, methods));
  }

  static String codeOf(Executable code) {
    return assertThrows(PawlError.class, code).code();
  }

  @Test
  void everyRequestGetsOneReply() {
    Exploration.of(Sums.class, Asker.class).failures(1).explore(() -> {
      assertEquals(101, SUMS.target(Sums::run, 100).startAndRequest("add", 1, "first", Integer.class, null));
      advance(ofDays(1));
      assertEquals(106, ref(Asker.class, "b").start(Asker::run).result());
      assertEquals(101, SUMS.request("add", 7, "first", Integer.class, null));
      assertEquals("no_reply", codeOf(() -> SUMS.request("add", 0, null, Integer.class, null)));
      assertEquals("not_found", codeOf(() -> SUMS.request("add", 1, null, Integer.class, null)));
      assertEquals(11, SUMS.target(Sums::run, 10).requestOrStartNext("add", 1, null, Integer.class, null));
      assertEquals("outcome_unknown", codeOf(() -> ref(Sums.class, "unborn").request("add", 1, null, Integer.class, ofSeconds(1))));
      assertTrue(SUMS.cancelRun("enough"));
    });
  }

  @Test
  void aLateNoteStartsTheNextDigest() {
    Exploration.of(Digest.class).failures(1).explore(() -> {
      MAILS.clear();
      for (int n = 1; n <= 3; n++) ref(Digest.class, "a").target(Digest::run, "for " + n).offerOrStartNext("note", new Note(n), "note " + n);
      advance(ofDays(1));
      assertEquals(List.of("for 1 [1, 2]", "for 3 [3]"), List.copyOf(MAILS.values()));
    });
  }

  static class Plan extends Workflow {
    public String run(String name) {
      return name;
    }
  }

  static class Upgrader extends Actor {
    public String upgrade() {
      var started = ref(Plan.class, "a").target(Plan::run, "max").startNewRun("c2");
      return codeOf(started::began) + " " + codeOf(started::result);
    }
  }

  @Test
  void aStartOfANewRunCountsOnceAndAMethodGetsNoAnswer() {
    Exploration.of(Plan.class, Upgrader.class).failures(1).explore(() -> {
      var plan = ref(Plan.class, "a");
      assertEquals("basic", plan.call(Plan::run, "basic"));
      assertFalse(plan.start(Plan::run, "pro").began());
      for (int i = 0; i < 2; i++) {
        var started = plan.target(Plan::run, "pro").startNewRun("c1");
        assertEquals("true pro", started.began() + " " + started.result());
      }
      assertEquals("key_reused", codeOf(() -> plan.target(Plan::run, "again").startNewRun("c1")));
      assertEquals("bad_method bad_method", ref(Upgrader.class, "u").call(Upgrader::upgrade));
      advance(ofMinutes(1));
      assertEquals("max", plan.call(Plan::run, "max"));
    });
  }

  @Test
  void aRejectedEventLeavesTheOthersOfItsBatch() {
    Exploration.of(Tally.class).failures(0).explore(() -> {
      for (int n = 1; n <= 3; n++) ref(Tally.class, "a").offer("count", new Note(n), "count " + n);
      assertEquals("bad_payload [Odd[number=1], Odd[number=3]] [true]", ref(Tally.class, "a").call(Tally::run));
    });
  }

  @Test
  void aCancelSaysWhetherItHasFoundARunAndCanWait() {
    Exploration.of(Claim.class).failures(0).explore(() -> {
      var claim = ref(Claim.class, "a");
      assertFalse(claim.cancelRun("too early"));
      assertFalse(claim.cancelRunOrWait("withdrawn"));
      assertEquals("canceled", codeOf(() -> claim.start(Claim::run).result()));
    });
  }

  @Test
  void theRowsOfTheOutboxForANextRunAndACancel() throws SQLException {
    var columns = new ArrayList<Object>();
    var insert = fake(PreparedStatement.class, (self, method, arguments) -> method.getName().equals("setString") ? columns.add(arguments[1]) : 1);
    var tx = fake(Connection.class, (self, method, arguments) -> method.getName().equals("prepareStatement") ? insert : false);
    Outbox.offerOrStartNext(tx, ref(Digest.class, "a").target(Digest::run, "ann"), "note", 1, null);
    Outbox.cancel(tx, ref(Digest.class, "a"), "withdrawn");
    assertEquals(List.of("Digest", "a", "@offer_next_run", "1"), columns.subList(0, 4));
    assertTrue(columns.get(4).toString().contains("\"input\":\"\\\"ann\\\"\""), columns.toString());
    assertEquals(List.of("Digest", "a", "@cancel", "\"withdrawn\"", "{}"), columns.subList(6, 11));
  }
}
