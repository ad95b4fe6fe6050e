// Follows the errors of steps through the code, so that the end of a run can say which of them it passes on.

const sources = new WeakMap<object, string[]>()

/** Bounds a chain of getters that make a new cause each time. */
const maxErrors = 100_000

/** Notes the steps from which an exception comes. */
export function fromSteps<E>(steps: string[] | undefined, e: E): E {
  if (steps) sources.set(Object(e), steps)
  return e
}

/** Returns the steps whose errors an exception is, or has among its causes and aggregated errors. Without any it returns undefined. */
export function stepsOf(thrown: unknown): string[] | undefined {
  const [steps, all] = [new Set<string>(), new Set([thrown])]
  for (const e of all) {
    const own = sources.get(e as object)
    if (own) own.forEach(step => steps.add(step))
    else if (all.size < maxErrors) wrappedBy(e).forEach(inner => all.add(inner))
  }
  return steps.size > 0 ? [...steps] : undefined
}

/** `errors` is of an AggregateError, `error` and `suppressed` are of a SuppressedError, and `reason` is of a retry. */
function wrappedBy(e: unknown): unknown[] {
  try {
    const { cause, errors, error, suppressed, reason } = Object(e) as Record<string, unknown>
    return [cause, errors, error, suppressed, reason].flat()
  } catch {
    return [] // a getter has thrown
  }
}
