package pawl;

/** One change that a client receives when it follows a {@link PawlLog} with {@link Ref#follow}. Each record says how to update your view. */
public sealed interface Update<V> {
  /** Returns the cursor to pass to {@link Ref#follow} in order to continue after this update, for example after a reconnect. */
  String cursor();

  /** A new entry of the log: append its value to your view. It is committed, and each entry arrives once and in order. */
  record Entry<V>(String cursor, long position, V value) implements Update<V> {}

  /**
   * Temporary text from {@link PawlLog#preview}: append it to the text that you show for this action. {@code tryNumber} is the attempt of the
   * action, from 1. If {@code cut} is true, the text reached its size limit, and the rest is dropped.
   */
  record Preview<V>(String cursor, String action, long tryNumber, String text, boolean cut) implements Update<V> {}

  /**
   * Tells you to clear the temporary text of all actions. Text that is still valid arrives again in full. The reason is {@code retry},
   * {@code ended} or {@code resumed}.
   */
  record Reset<V>(String cursor, String reason) implements Update<V> {}

  /** Says that you missed entries, because they were trimmed before you read them or the log was removed. The next entry has this position. */
  record Gap<V>(String cursor, long position) implements Update<V> {}
}
