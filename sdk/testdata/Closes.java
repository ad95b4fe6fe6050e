import static pawl.Pawl.*;

import pawl.*;

/** Makes one call, and closes. */
public class Closes {
  public static class Bell extends Actor {
    public void ring() {}
  }

  public static void main(String[] arguments) {
    serve(Bell.class);
    ref(Bell.class, "a").call(Bell::ring);
    close();
  }
}
