package editions.below;

/** It has the edition of the package above. */
public class Till extends pawl.Actor {
  public void open() {}
}
