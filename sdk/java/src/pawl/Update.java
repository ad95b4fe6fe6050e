package pawl;

/** A change of a {@link PawlLog}, or of its preview. */
public sealed interface Update<V> {
  /** Returns the text with which {@link Ref#follow} continues behind this update. */
  String cursor();

  /** Append the value. It is committed, and comes once and in order. */
  record Entry<V>(String cursor, long position, V value) implements Update<V> {}

  /** Append the text to that of the action, whose tries count from 1. With cut, further text is dropped. */
  record Preview<V>(String cursor, String action, long tryNumber, String text, boolean cut) implements Update<V> {}

  /** Clear the texts of all actions. Those that still hold come again, whole. The reason is retry, ended or resumed. */
  record Reset<V>(String cursor, String reason) implements Update<V> {}

  /** Entries were trimmed before the client had them, or the log was removed. The next one has this position. */
  record Gap<V>(String cursor, long position) implements Update<V> {}
}
