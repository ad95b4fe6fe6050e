package messages;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import pawl.Pawl;

/** Causes the situations of internal/test/messages/java.txt. It prints a line "== SITUATION" for each, and then the text that the user gets. */
public final class JavaMessages {
  private static final Logger LOGGER = Logger.getLogger("pawl");
  private static final List<String> LOGGED = new CopyOnWriteArrayList<>();

  private JavaMessages() {}

  public static void main(String[] arguments) throws Exception {
    LOGGER.setUseParentHandlers(false);
    LOGGER.addHandler(new Handler() {
      @Override
      public void publish(LogRecord record) {
        LOGGED.add(record.getMessage());
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    });
    JavaMistakes.beforeServing();
    JavaMistakes.inClients();
    JavaMistakes.inMethods();
    JavaRuns.parked();
    Pawl.close();
  }

  /** Prints the message of the exception that the code must throw. */
  static void thrown(String situation, Pawl.Block<?> code) {
    try {
      code.run();
    } catch (Exception | AssertionError e) {
      print(situation, e.getMessage());
      return;
    }
    throw new IllegalStateException(situation + ": nothing was thrown");
  }

  /** Prints the first log line that contains a text. */
  static void logged(String situation, String part) {
    print(situation, LOGGED.stream().filter(line -> line.contains(part)).findFirst().orElseThrow(() -> new IllegalStateException(situation + ": " + LOGGED)));
  }

  private static void print(String situation, String text) {
    System.out.println("== " + situation + "\n" + text);
  }
}
