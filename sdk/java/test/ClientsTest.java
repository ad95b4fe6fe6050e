import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import com.sun.net.httpserver.HttpServer;
import io.sentry.Sentry;
import io.sentry.SentryEvent;
import io.sentry.jul.SentryHandler;
import io.sentry.transport.NoOpTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestClient;
import pawl.*;

/** The usual HTTP clients and an error tracker. The server is on loopback, and Sentry has a transport that sends nothing. */
@Timeout(300)
class ClientsTest {
  public interface Bank {
    @feign.RequestLine("GET /feign")
    void withFeign();
  }

  public interface RetrofitBank {
    @retrofit2.http.GET("retrofit")
    retrofit2.Call<Void> get();
  }

  static void request(String client, String base) throws IOException {
    switch (client) {
      case "spring" -> RestClient.create().get().uri(base + client).retrieve().toBodilessEntity();
      case "feign" -> feign.Feign.builder().retryer(feign.Retryer.NEVER_RETRY).target(Bank.class, base).withFeign();
      default -> {
        var response = new retrofit2.Retrofit.Builder().baseUrl(base).build().create(RetrofitBank.class).get().execute();
        if (!response.isSuccessful()) throw new retrofit2.HttpException(response);
      }
    }
  }

  static class Fetching extends Workflow {
    public long run(String base) {
      Instant began = now();
      act("get", key -> request(id(), base));
      return Duration.between(began, now()).toMinutes();
    }
  }

  @Test
  void anActionIsTriedAgainAfterTheRetryAfterOfA429OrA503() throws IOException {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext("/", exchange -> {
      String path = exchange.getRequestURI().getPath();
      exchange.getResponseHeaders().add("Retry-After", "630");
      exchange.sendResponseHeaders(!seen.add(path) ? 200 : path.equals("/spring") ? 429 : 503, -1);
      exchange.close();
    });
    server.start();
    try {
      String base = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
      Exploration.of(Fetching.class).failures(0).explore(() -> {
        for (String client : List.of("spring", "feign", "retrofit")) assertEquals(10, ref(Fetching.class, client).call(Fetching::run, base), client);
      });
    } finally {
      server.stop(0);
    }
  }

  /** The exception of its only attempt parks the run. */
  static class Ingest extends Workflow {
    static void parse(String key) {
      throw new IllegalStateException("no header");
    }

    public void run() {
      act("parse", Ingest::parse, null, new Backoff().attempts(1));
    }
  }

  @Test
  void sentryGetsTheLineTheRunAndTheStepOfAnException(@TempDir Path data) {
    List<SentryEvent> events = new CopyOnWriteArrayList<>();
    System.setProperty("sentry.dsn", ""); // or the handler would demand one
    var handler = new SentryHandler();
    Sentry.init(options -> {
      options.setDsn("http://key@127.0.0.1:1/1");
      options.setTransportFactory((given, request) -> NoOpTransport.getInstance());
      options.setEnableUncaughtExceptionHandler(false);
      options.setAttachServerName(false);
      options.setBeforeSend((event, hint) -> events.add(event) ? event : null);
    });
    Logger logger = Logger.getLogger("pawl");
    logger.addHandler(handler);
    try {
      connect(new Options().engine("local:" + data + "?durability=process"));
      serve(Ingest.class);
      assertThrows(PawlError.class, () -> ref(Ingest.class, "doc-17").call(Ingest::run));
    } finally {
      close();
      logger.removeHandler(handler);
      handler.close();
    }
    SentryEvent event = events.stream().filter(one -> one.getThrowable() != null).findFirst().orElseThrow();
    assertEquals("parse", event.getThrowable().getStackTrace()[0].getMethodName());
    assertTrue(event.getMessage().getMessage().contains("the action \"parse\" of Ingest/doc-17"), event.getMessage().getMessage());
  }
}
