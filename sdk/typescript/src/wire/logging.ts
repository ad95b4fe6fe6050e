// The log lines of the package and of the engine.

/** The context of a log line, such as `actor`, `method`, `action` and `invocation`. `err` is the original exception, if there is one. */
export type LogDetails = { err?: unknown } & Record<string, unknown>

/** Receives Pawl's warnings and errors. For pino: `(level, message, details) => logger[level](details, message)`. */
export type Logger = (level: 'warn' | 'error', message: string, details: LogDetails) => void

const toConsole: Logger = (level, message, details) => ('err' in details ? console[level](`pawl: ${message}:`, details.err) : console[level](`pawl: ${message}`))

let logger = toConsole

/** @internal */
export function setLogger(own: Logger = toConsole): void {
  if (typeof own !== 'function') throw new TypeError('the option logger must be a function: write logger: (level, message, details) => pino[level](details, message)')
  logger = own
}

/** @internal A logger that throws must not end a method or the connection. */
export function logLine(level: 'warn' | 'error', message: string, details: LogDetails = {}): void {
  try {
    logger(level, message, details)
  } catch (err) {
    toConsole(level, message, details)
    toConsole('error', 'the logger has thrown', { err })
  }
}

const logged = new Set<string>()
const mostTexts = 1000

/** @internal Logs a text unless this process has logged it before. */
export function logOnce(level: 'warn' | 'error', text: string): void {
  if (logged.has(text)) return
  if (logged.size === mostTexts) logged.clear()
  logged.add(text)
  logLine(level, text)
}

/** @internal Logs a message `log` of the engine. */
export function logOfEngine({ level, text, attributes = [] }: { level?: string; text?: string; attributes?: [string, string][] }): void {
  const pairs = attributes.map(([name, value]) => `${name}=${/^[^\s"=]+$/.test(value) ? value : JSON.stringify(value)}`)
  logLine(level === 'error' ? 'error' : 'warn', pairs.length > 0 ? `${text}: ${pairs.join(' ')}` : String(text), Object.fromEntries(attributes))
}
