package pawl;

/**
 * An option of an action. {@link Pawl#act} and {@link Pawl#actOn} take one {@link Backoff}, one {@link Declaration}, and up to four
 * {@link Limit}s.
 */
public sealed interface ActOption permits Backoff, Declaration, Limit {}
