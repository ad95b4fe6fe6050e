import static java.nio.charset.StandardCharsets.UTF_8;
import static pawl.Pawl.*;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import pawl.Actor;

/** Makes calls for internal/bench/jobs languages, as load.mjs does. Each client is a thread. */
public class WithPawl {
  static class Counter extends Actor {
    int count;

    public int add(int n) {
      return count += n;
    }
  }

  static final Map<Integer, Integer> COUNTS = new ConcurrentHashMap<>();

  public static void main(String[] arguments) throws IOException {
    serve(Counter.class);
    try (var server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      System.out.println("ready {\"pid\":" + ProcessHandle.current().pid() + ",\"app\":" + server.getLocalPort() + "}");
      while (true) {
        try (var socket = server.accept()) {
          var order = new Scanner(socket.getInputStream()).useLocale(Locale.ROOT);
          socket.getOutputStream().write(round(order.nextInt(), order.nextDouble()).getBytes(UTF_8));
        }
      }
    }
  }

  static String round(int clients, double seconds) {
    long began = System.nanoTime(), end = began + (long) (seconds * 1e9);
    var all = IntStream.range(0, clients).mapToObj(c -> CompletableFuture.supplyAsync(() -> client(c, end), work -> new Thread(work).start())).toList();
    long[] took = all.stream().flatMapToLong(CompletableFuture::join).toArray();
    double rate = took.length * 1e9 / (System.nanoTime() - began);
    Arrays.sort(took);
    return "{\"ops\":%s,\"ops_per_s\":%s,\"p50_us\":%s,\"p99_us\":%s}".formatted(took.length, rate, took[took.length / 2] / 1e3, took[(int) (took.length * 0.99)] / 1e3);
  }

  /** Returns the nanoseconds of each call. */
  static LongStream client(int number, long end) {
    var counter = ref(Counter.class, Integer.toString(number));
    var took = LongStream.builder();
    do {
      long before = System.nanoTime();
      int count = counter.call(Counter::add, 1);
      took.add(System.nanoTime() - before);
      if (count != COUNTS.merge(number, 1, Integer::sum)) throw new AssertionError("counter " + number + " is wrong");
    } while (System.nanoTime() - end < 0);
    return took.build();
  }
}
