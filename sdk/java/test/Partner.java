import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;

/** A partner on loopback that ignores keys. Its requests take time, and land also after their client has gone. */
final class Partner implements AutoCloseable {
  static final Duration LATENCY = Duration.ofMillis(600);
  private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final Queue<Integer> statuses = new ConcurrentLinkedQueue<>(); // of the next requests
  final List<String> arrived = new CopyOnWriteArrayList<>();
  final List<String> landed = new CopyOnWriteArrayList<>();
  volatile CompletableFuture<Void> open = CompletableFuture.completedFuture(null); // requests wait for it
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @SuppressWarnings("serial")
  static final class Status extends RuntimeException {
    private final transient HttpResponse<?> response;

    Status(HttpResponse<?> response) {
      this.response = response;
    }

    public int status() {
      return response.statusCode();
    }

    public HttpHeaders headers() {
      return response.headers();
    }
  }

  Partner() throws IOException {
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String what = exchange.getRequestURI().getPath().substring(1);
    int status = Objects.requireNonNullElse(statuses.poll(), 200);
    arrived.add(what);
    open.join();
    if (status == 200) {
      new CompletableFuture<Void>().completeOnTimeout(null, LATENCY.toMillis(), TimeUnit.MILLISECONDS).join();
      landed.add(what);
    }
    if (status == 429) exchange.getResponseHeaders().add("Retry-After", "1");
    try (exchange) {
      exchange.sendResponseHeaders(status, -1);
    }
  }

  /** Gives the request up after an interrupt. */
  String send(String what) throws IOException, InterruptedException {
    return receipt(CLIENT.send(request(what), HttpResponse.BodyHandlers.discarding()));
  }

  /** Ignores an interrupt. */
  String sendBlocking(String what) {
    return CompletableFuture.supplyAsync(() -> receipt(CLIENT.sendAsync(request(what), HttpResponse.BodyHandlers.discarding()).join()), threads).join();
  }

  private HttpRequest request(String what) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/" + what)).POST(HttpRequest.BodyPublishers.noBody()).build();
  }

  private static String receipt(HttpResponse<?> response) {
    if (response.statusCode() != 200) throw new Status(response);
    return "receipt";
  }

  void awaitRequest() {
    while (arrived.isEmpty()) LockSupport.parkNanos(1_000_000);
  }

  @Override
  public void close() {
    open.complete(null);
    server.stop(0);
    threads.shutdown();
  }
}
