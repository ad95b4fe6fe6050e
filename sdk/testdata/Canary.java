import static pawl.Pawl.*;

import java.time.Duration;
import pawl.*;

/** A release for TestRetriesFollowARollBack, whose action always fails in v2; canary.py has the same. */
@Name("canary")
public class Canary extends Workflow {
  private static final String VERSION = System.getenv("PAWL_APP_VERSION");

  public static class Till extends Actor {
    public String pay() {
      return payFor("method");
    }
  }

  public String run(String caller) {
    return payFor(caller);
  }

  private static String payFor(String caller) {
    return act("pay", String.class, key -> {
      System.out.println(caller + " pays");
      if (VERSION.equals("v2")) throw new Retry("wrong address", Duration.ofMillis(100));
      return VERSION;
    });
  }

  public static void main(String[] arguments) {
    serve(Till.class, Canary.class);
    ref(Canary.class, "report").target(Canary::run, "schedule").schedule("yearly", When.cron("0 " + VERSION.charAt(1) + " 1 1 *", "UTC"));
    System.out.println("hosting");
    Pawl.await();
  }
}
