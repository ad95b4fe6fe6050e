// A language model of the Vercel AI SDK whose calls are actions.
//
// The types name only the fields of the SDK's provider specification that this file reads. The package then needs no
// dependency on `ai`, and passes on all other fields unchanged.

import { Retry, ServerRetry } from '../wire/errors.js'
import type { AgentActions } from './actions.js'

/** A part of a stream, or of the content of an answer. */
interface Part {
  type: string
  id?: string
  delta?: string
  text?: string
  error?: unknown
  timestamp?: Date | string
  finishReason?: { unified: string; raw?: string }
  providerMetadata?: unknown
}

interface Answer {
  content: Part[]
  response?: { timestamp?: Date | string }
}

interface Call {
  abortSignal?: AbortSignal
}

/** @internal */
export interface Model {
  specificationVersion: string
  provider: string
  modelId: string
  supportedUrls: unknown
  doGenerate(call: Call): PromiseLike<Answer>
  doStream(call: Call): PromiseLike<{ stream: ReadableStream<Part> }>
}

/** The fields by which the errors of providers tell whether another attempt may help. */
interface ProviderError {
  message?: string
  code?: unknown
  type?: unknown
  isRetryable?: boolean
  responseHeaders?: Record<string, string>
  data?: { error?: ProviderError }
  cause?: ProviderError
}

/** The codes and types of errors that another attempt cannot help, although they come with status 429 or inside a stream. */
const lasting = /^(insufficient_quota|context_length_exceeded|invalid_prompt|invalid_request_error)$/

const isLasting = (e?: ProviderError): boolean => lasting.test(String(e?.code ?? e?.type))

/** Returns the seconds that the provider asks to wait, if it does. */
function retryAfter(e: ProviderError): number | undefined {
  const { 'retry-after-ms': ms, 'retry-after': after = '' } = e.responseHeaders ?? e.cause?.responseHeaders ?? {}
  return [parseFloat(ms ?? '') / 1000, parseFloat(after), (Date.parse(after) - Date.now()) / 1000].find(s => s > 0 && s < Infinity)
}

async function retrying<T>(request: () => PromiseLike<T>): Promise<T> {
  try {
    return await request()
  } catch (e) {
    const error = e as ProviderError | undefined
    if (!error?.isRetryable || isLasting(error.data?.error)) throw e
    throw new ServerRetry(e, retryAfter(error))
  }
}

function errorInStream(reported: unknown): Error {
  const { message = JSON.stringify(reported), isRetryable } = (reported ?? {}) as ProviderError
  const error = reported instanceof Error ? reported : new Error(message, { cause: reported })
  return isRetryable === false || isLasting(reported as ProviderError) ? error : new Retry(error)
}

/** Reads a whole stream. It joins the deltas of a block, which keeps the record small. */
async function readStream(model: Model, call: Call, show: (text: string) => void): Promise<Part[]> {
  const parts: Part[] = []
  for await (const part of (await model.doStream(call)).stream) {
    const last = parts.at(-1)
    if (part.type === 'error') throw errorInStream(part.error)
    if (part.type === 'text-delta') show(part.delta!)
    if (part.delta !== undefined && last?.type === part.type && last.id === part.id && !part.providerMetadata) last.delta += part.delta
    else parts.push({ ...part })
  }
  const { unified, raw } = parts.find(part => part.type === 'finish')?.finishReason ?? { unified: 'interrupted' }
  const cutOff = unified === 'interrupted' || (unified === 'other' && !raw) // in version 7 of the SDK, and in 6
  if (cutOff || unified === 'error') throw new Retry("the model's stream has ended without a finish reason")
  return parts
}

/** Returns the answer that `doGenerate` would have given for the parts of a stream. */
function answerOf(parts: Part[]): Answer {
  const answer = { content: [] as Part[], warnings: [], response: {} }
  const blocks = new Map<string, Part>()
  for (const part of parts) {
    const { type, ...members } = part
    const [, kind, phase] = /^(text|reasoning)-(start|delta|end)$/.exec(type) ?? []
    if (kind) {
      const key = `${kind} ${part.id}`
      if (phase === 'start' || !blocks.has(key)) answer.content.push(blocks.set(key, { type: kind, text: '' }).get(key)!)
      const block = blocks.get(key)!
      block.text += part.delta ?? ''
      block.providerMetadata = part.providerMetadata ?? block.providerMetadata
    } else if (type === 'stream-start' || type === 'finish') Object.assign(answer, members)
    else if (type === 'response-metadata') Object.assign(answer.response, members)
    else if (type !== 'raw' && !type.startsWith('tool-input-')) answer.content.push(part)
  }
  return answer
}

/** Leaves out the request and the raw response: each record would otherwise repeat the whole history. */
const withoutBodies = (answer: Answer): Answer => ({ ...answer, request: undefined, response: { ...answer.response, body: undefined, headers: undefined } }) as Answer

/** A time is a string if its record is JSON. */
const withDate = <T extends { timestamp?: Date | string }>(of: T): T => (of.timestamp ? { ...of, timestamp: new Date(of.timestamp) } : of)

/** @internal The framework gets an answer only once it is recorded, since a stream cannot retract the text of a failed attempt. */
export function durableModel(model: Model, actions: AgentActions, onError: (e: unknown) => never): Model {
  const stream = async (call: Call) => {
    const parts = await actions.callModel(call.abortSignal, (abortSignal, show) => retrying(() => readStream(model, { ...call, abortSignal }, show))).catch(onError)
    return parts.map(withDate)
  }
  return {
    specificationVersion: model.specificationVersion,
    provider: model.provider,
    modelId: model.modelId,
    supportedUrls: model.supportedUrls,
    async doGenerate(call) {
      if (actions.options.preview) return answerOf(await stream(call))
      const answer = await actions.callModel(call.abortSignal, abortSignal => retrying(() => model.doGenerate({ ...call, abortSignal })).then(withoutBodies)).catch(onError)
      return { ...answer, response: withDate(answer.response ?? {}) }
    },
    async doStream(call) {
      const parts = await stream(call)
      const start = (controller: ReadableStreamDefaultController<Part>) => {
        for (const part of parts) controller.enqueue(part)
        controller.close()
      }
      return { stream: new ReadableStream({ start }) }
    },
  }
}
