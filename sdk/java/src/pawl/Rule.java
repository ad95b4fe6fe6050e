package pawl;

/** All that this package does differently between editions. Each rule has the first edition in which it holds. */
enum Rule {
  /** The description of each type has the edition. */
  ENGINE_KNOWS_EDITION(2),
  /** The program may declare a {@link DefaultPolicy}. */
  DEFAULT_POLICY(2),
  /** Every workflow is checked. */
  CHECKED_REPLAYS(2),
  /** Only a Failure is a declared error, and an error in doubt is no Failure. */
  DECLARED_REFUSALS(2),
  /** A type must read all fields of a recorded value. */
  WHOLE_READINGS(2),
  /** Code that is right only while nothing fails is refused. */
  MISUSE_IS_ERROR(2),
  /** A future that the code of an action drops is awaited. */
  AWAITED_FUTURES(2),
  /** The timeout also covers the wait for a job that the code has started: see {@link Futures#finishJob}. */
  JOBS_TIME_OUT(3),
  /** A save throws once its attempt is over. */
  PROGRESS_STOPS_TRY(2),
  /** An exploration looks for code that is not deterministic. */
  SLIPS_ARE_NAMED(2),
  /** Such a finding is an error, and no warning. */
  SLIPS_FAIL(3),
  /** An action may be declared so. */
  AT_MOST_ONCE(2),
  /** Actions are retried until they have an answer, without a policy that says so. */
  PATIENT(3),
  /** The ending of a late attempt counts, unless its code has learned of the timeout. */
  LATE_ENDINGS_COUNT(3),
  /** A warning names an attempt that has changed the input of the next one. */
  CHANGED_INPUTS_ARE_NAMED(2),
  /** Each attempt gets a copy instead. */
  OWN_INPUTS(3),
  /** A workflow can ask whether its start created a run. */
  START_REPLIES(3);

  private final int since;

  Rule(int since) {
    this.since = since;
  }

  boolean holdsIn(long edition) {
    return edition >= since;
  }
}
