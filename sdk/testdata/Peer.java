import static pawl.Pawl.*;

import java.io.File;
import java.util.List;
import java.util.Map;
import pawl.*;

/** The actor type Java for the tests of package sdk; peer.py has the same. */
@Name("Java")
public class Peer extends Actor {
  static class Stopped extends Exception {
    String path = "";
  }

  abstract static class Go extends Peer {}
  abstract static class Node extends Peer {}
  abstract static class Python extends Peer {}

  int count;

  public int add(int n) { return count += n; }
  @ReadOnly public int readCount() { return count; }

  public long hold(String file) {
    return act("hold", Long.class, key -> {
      System.out.println("holding");
      while (!new File(file).exists()) Thread.sleep(10);
      return current().orElseThrow().attempt();
    });
  }

  public void passOn(List<String> route) throws Stopped {
    try {
      if (route.isEmpty()) throw new Stopped();
      var next = Map.of("Go", Go.class, "Node", Node.class, "Python", Python.class).get(route.get(0));
      ref(next, id()).call(Peer::passOn, route.subList(1, route.size()));
    } catch (Stopped e) {
      e.path += "J";
      throw e;
    }
  }

  public static void main(String[] arguments) {
    serve(Peer.class);
    System.out.println("hosting");
    for (int n = 1; arguments.length > 0 && n <= Integer.parseInt(arguments[0]); n++) {
      if (ref(Peer.class, "own").call(Peer::add, 1) != n) throw new AssertionError("call " + n + " has not counted once");
      System.out.println("counted " + n + ".");
    }
    await();
  }
}
