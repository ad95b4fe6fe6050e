package pawl;

/** Lets the calling workflow leave the record that Pawl 0.10 has left. */
public final class EarlierPawl {
  private EarlierPawl() {}

  public static void recordNothingAboutErrors() {
    Context.get().run().replay.waivers.causes.add(StoredTexts.narrowFailures(0));
  }
}
