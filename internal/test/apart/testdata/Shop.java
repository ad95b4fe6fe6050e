import static java.nio.charset.StandardCharsets.UTF_8;
import static pawl.Pawl.*;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import pawl.*;

/** The shop in Java. See ../doc.go. */
public class Shop {
  static final Path DIR = Path.of(System.getenv("SHOP_DIR"));
  static final String NAME = System.getenv("SHOP_NAME");

  public record Purchase(String id, int bytes, String gate) {}

  static String perform(String step, Purchase purchase) throws Exception {
    Files.writeString(DIR.resolve("ledger"), purchase.id + " " + step + " " + NAME + "\n", StandardOpenOption.APPEND);
    while (step.equals("charge") && !purchase.gate.equals("-") && Files.notExists(DIR.resolve(purchase.gate))) Thread.sleep(50);
    return "x".repeat(purchase.bytes);
  }

  @Name("order")
  @DefaultPolicy(timeout = "5m")
  public static class Order extends Workflow {
    public int run(Purchase purchase) throws Exception {
      int sum = 0;
      for (String step : List.of("reserve", "charge", "pack", "ship", "mail")) {
        sum += actOn(step, String.class, (input, key) -> perform(step, input), purchase).length();
      }
      return sum;
    }
  }

  static String place(String[] words) {
    try {
      return ref(Order.class, words[0]).start(Order::run, new Purchase(words[0], Integer.parseInt(words[1]), words[2])).result().toString();
    } catch (Exception e) {
      return e.toString();
    }
  }

  static Void answer(SocketChannel connection) throws IOException {
    try (connection) {
      String line = new BufferedReader(Channels.newReader(connection, UTF_8)).readLine();
      if (line != null) connection.write(UTF_8.encode(place(line.split(" ")) + "\n")); // the platform's probe sends nothing
    }
    return null;
  }

  public static void main(String[] args) throws Exception {
    connect(new Options().closeAtExit(false)); // open orders still need Pawl
    serve(Order.class);
    var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    var answering = Executors.newCachedThreadPool();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      try {
        server.close();
        answering.shutdown();
        answering.awaitTermination(1, TimeUnit.MINUTES);
        close();
        Runtime.getRuntime().halt(0); // after SIGTERM a JVM would end with 143
      } catch (IOException | InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }));
    server.bind(UnixDomainSocketAddress.of(DIR.resolve(NAME + ".sock")));
    try {
      while (true) {
        var connection = server.accept();
        answering.submit(() -> answer(connection));
      }
    } catch (ClosedChannelException e) {
      // The hook ends the process.
    }
  }
}
