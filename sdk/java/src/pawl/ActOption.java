package pawl;

/** An option of {@link Pawl#act}: one {@link Backoff}, and up to four of {@link Limit}. */
public sealed interface ActOption permits Backoff, Limit {}
