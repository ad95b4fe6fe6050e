import static pawl.Pawl.actOn;
import static pawl.Pawl.ref;
import static pawl.Pawl.serve;

import java.time.Duration;
import java.util.List;
import pawl.Actor;
import pawl.Workflow;

/** Runs or replays 60 rounds of a workflow, prints their sum, and dies. With "swapped", two actions change places. */
public class Rounds extends Workflow {
  private static boolean swapped;

  public static class Echo extends Actor {
    public int sayAgain(int n) {
      return n;
    }
  }

  public void run(int rounds) {
    int total = 0;
    for (int n = 0; n < rounds; n++) {
      List<Integer> inputs = swapped && n == 30 ? List.of(-n, n) : List.of(n, -n);
      List<Integer> results = parallelMap(inputs, x -> actOn("same", Integer.class, (same, key) -> same, x));
      total += results.get(0) * inputs.get(0) + ref(Echo.class, "e").call(Echo::sayAgain, n);
      sleep("nap", Duration.ZERO);
      if (any(timer("late", Duration.ofDays(1)), timer("soon", Duration.ZERO)).name().equals("soon")) total++;
    }
    actOn("die", Rounds::die, total);
  }

  private static void die(int total, String key) {
    System.out.println(total);
    Runtime.getRuntime().halt(0);
  }

  public static void main(String[] arguments) {
    swapped = List.of(arguments).contains("swapped");
    serve(Echo.class, Rounds.class);
    ref(Rounds.class, "a").start(Rounds::run, 60).result();
  }
}
