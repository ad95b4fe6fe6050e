package pawl;

/** An option of {@link Pawl#act}: one {@link Backoff}, one {@link Declaration}, and up to four of {@link Limit}. */
public sealed interface ActOption permits Backoff, Declaration, Limit {}
