package manual;

import java.time.Duration;
import pawl.*;

/** The stage on which the snippets run. */
public class Manual {
  public static void main(String[] args) {
    Workflows.main();
    Events.main();
    Actions.main();
    Tries.main();
    SlowBank.main();
    Controls.main();
    RecipeScenes.main();
    ActorRecipes.main();
    Failures.main();
    Actors.main();
    Jobs.main();
  }

  /** Runs a scene once, on an engine of its own. */
  @SafeVarargs
  static void play(String name, Runnable scene, Class<? extends Actor>... hosted) {
    System.out.println("# " + name);
    Exploration.of(hosted).failures(0).explore(() -> {
      scene.run();
      Exploration.advance(Duration.ZERO);
    });
  }

  static void sayIfCanceled(Invocation<?, RuntimeException> run) {
    try {
      run.result();
    } catch (PawlError e) {
      System.out.println(e.code());
    }
  }
}
