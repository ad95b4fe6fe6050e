import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import kotlinx.coroutines.future.FutureKt;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pawl.*;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Work that the code of an action returns or drops does not count as done, with the real libraries. */
class ReactiveTest {
  static final List<String> SEEN = new CopyOnWriteArrayList<>();
  static volatile Runnable body;

  @SuppressWarnings("serial")
  static class Declined extends Failure {
    Declined() {
      super("402");
    }
  }

  static class Order extends Workflow {
    public void run() throws Declined {
      body.run();
    }
  }

  static class Refund extends UndoFunction<Void, String> {
    @Override
    public void run(Void none, String key, String receipt) {
      if (receipt == null) return;
      if (receipt.equals("card")) note("refund", 1);
      else note("transfer", 2);
    }
  }

  /** A copy of its code would run without the lock. */
  static class LockedRefund extends UndoFunction<Void, Void> {
    @Override
    public synchronized void run(Void none, String key, Void result) {
      note("refund", 1);
    }
  }

  /** A copy of its code could not call the protected method. */
  static class CountedRefund extends UndoFunction<Void, Void> {
    @Override
    public void run(Void none, String key, Void result) {
      SEEN.add("options " + options().size());
      CompletableFuture.completedFuture(key);
    }
  }

  static class Careless extends Actor {
    public void pay() {
      act("charge", key -> note("charge", 1));
      note("mail", 1);
    }
  }

  static class Untidy extends Actor {
    public void close() {
      cleanUp(() -> note("close", 1));
    }
  }

  /** A builder that is also a publisher, as the queries of jOOQ are. */
  static class Query extends Mono<Void> {
    Query limit(int rows) {
      SEEN.add("limit " + rows);
      return this;
    }

    @Override
    public void subscribe(CoreSubscriber<? super Void> subscriber) {
      Mono.<Void>empty().subscribe(subscriber);
    }
  }

  static void mail(String key) {
    note("mail", 1);
  }

  static class Reactive extends Actor {
    public Mono<Void> pay() {
      return note("pay", 1);
    }
  }

  static Mono<Void> note(String what, long cents) {
    return Mono.delay(Duration.ofMillis(1)).then(Mono.fromRunnable(() -> SEEN.add(what + " " + cents)));
  }

  static Mono<String> decline(String key) {
    return Mono.error(new Declined());
  }

  static Future<String> future(String key) {
    var task = new FutureTask<>(() -> decline(key).block());
    new Thread(task).start();
    return task;
  }

  static void play(Runnable code) {
    body = code;
    Exploration.of(Order.class, Refund.class, LockedRefund.class, CountedRefund.class).failures(0).explore(() -> ref(Order.class, "a").call(Order::run));
  }

  static void fails(String advice, Runnable code) {
    String text = assertThrows(Throwable.class, code::run).toString();
    assertTrue(text.contains(advice), text);
  }

  @BeforeEach
  void forget() {
    SEEN.clear();
  }

  @Test
  @SuppressWarnings("serial")
  void theErrorOfEachKindArrives() {
    List<VoidAction> forms = List.of(
        ReactiveTest::decline,
        key -> decline(key),
        key -> Flux.range(0, 1000).concatWith(Mono.error(new Declined())),
        ReactiveTest::future,
        key -> future(key),
        key -> Single.error(new Declined()),
        key -> Maybe.error(new Declined()),
        key -> Completable.error(new Declined()),
        key -> Observable.error(new Declined()),
        key -> Uni.createFrom().failure(new Declined()),
        key -> Multi.createFrom().failure(new Declined()),
        key -> FutureKt.asDeferred(CompletableFuture.failedFuture(new Declined())),
        key -> {
          switch (key) {
            case "a", "b", "z" -> note(key, 1);
            default -> decline(key);
          }
        },
        key -> { // its copy needs the frames, the handlers and the lambdas of the original
          long sum = 0;
          for (int i = 0; i < 3; i++) {
            try {
              sum += Long.parseLong(new String(i > 0 ? "1" : "x"));
            } catch (NumberFormatException e) {
              sum += Stream.of(key).filter(k -> !k.isEmpty()).count();
            }
          }
          if (sum == 3) decline(key + sum);
        },
        new VoidAction() {
          @Override
          public void run(String key) {
            decline(key);
          }
        });
    play(() -> forms.forEach(form -> assertThrows(Declined.class, () -> act("charge", form), "form " + forms.indexOf(form))));
  }

  @Test
  void theBankIsAskedOnceAndInOrder() {
    play(() -> {
      actOn("charge", (cents, key) -> note("charge", cents), 5L);
      act("ship", key -> note("ship", 1).block());
    });
    assertEquals(List.of("charge 5", "ship 1"), SEEN);
  }

  @Test
  void aTimerIsNotAwaited() {
    var timers = Executors.newSingleThreadScheduledExecutor();
    play(() -> act("poll", key -> timers.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.DAYS)));
    assertEquals(1, timers.shutdownNow().size());
  }

  @Test
  void aTimeOutCancelsTheSubscription() {
    var once = new Backoff().attempts(1).timeout(Duration.ofMillis(1));
    fails("timed out", () -> play(() -> act("charge", key -> Mono.never().doOnCancel(() -> SEEN.add("canceled")), null, once)));
    assertEquals(List.of("canceled"), SEEN);
  }

  @Test
  void anUndoFunctionRunsItsLastCall() {
    play(() -> {
      for (String way : List.of("bank", "card")) act(way, String.class, key -> way, undoFinally(Refund.class));
      dropUndos();
    });
    assertEquals(List.of("refund 1", "transfer 2"), SEEN);
  }

  @Test
  void workThatCannotBeAwaitedIsRefused() {
    fails("block()", () -> play(() -> act("charge", key -> {}, undoFinally(LockedRefund.class))));
    fails("block()", () -> play(() -> act("charge", Object.class, key -> note("charge", 1))));
    fails("block()", () -> Exploration.of(Reactive.class).explore(() -> {}));
    assertEquals(List.of(), SEEN);
  }

  @Test
  void aFutureThatCannotBeAwaitedIsRefused() {
    fails("join()", () -> play(() -> act("count", key -> {}, undoFinally(CountedRefund.class))));
    assertEquals(List.of(), SEEN);
  }

  @Test
  void aClassThatDropsAPublisherIsRefused() {
    fails("Careless.pay drops the Mono of note", () -> Exploration.of(Careless.class).failures(0).explore(() -> {}));
    fails("Untidy.close drops the Mono of note", () -> Exploration.of(Untidy.class).failures(0).explore(() -> {}));
  }

  @Test
  void anActionThatDropsAPublisherDoesNotStart() {
    List<Runnable> forms = List.of(
        () -> act("charge", key -> {
          note("charge", 1);
          SEEN.add("charged");
        }),
        () -> act("charge", String.class, key -> {
          note("charge", 1);
          return "receipt";
        }),
        () -> act("mail", key -> mail(key)),
        () -> act("mail", ReactiveTest::mail));
    for (Runnable form : forms) fails("drops the Mono of note", () -> play(form));
    assertEquals(List.of(), SEEN);
  }

  @Test
  void aBuilderMayBeDropped() {
    play(() -> act("find", key -> {
      var query = new Query();
      query.limit(1);
      query.block();
    }));
    assertEquals(List.of("limit 1"), SEEN);
  }
}
