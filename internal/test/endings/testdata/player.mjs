// The player in TypeScript's package. See ../doc.go.
import { generateText, stepCountIs, tool } from 'ai'
import { MockLanguageModelV3 } from 'ai/test'
import axios, { AxiosError } from 'axios'
import * as pawl from 'pawl'
import { durable, toolKey } from 'pawl/vercel-ai'
import pg from 'pg'
import { z } from 'zod'

pawl.defaultPolicy(pawl.backoff({ max: '2ms', timeout: '5s' }))

const { BANK, DATABASE, LOCKED_OUT } = process.env
const pool = new pg.Pool({ connectionString: DATABASE })
const databases = { transact: pawl.database(pool), 'locked out': pawl.database(new pg.Pool({ connectionString: LOCKED_OUT })) }

class Declined extends pawl.Failure {}
class Stored extends Declined {
  static holdsForKey = true
}
class Selected extends Error {}

const post = async (verb, order, key, signal) => (await fetch(`${BANK}/${verb}?order=${order}&key=${key}`, { method: 'POST', signal })).text()
const busy = (seconds = '') => axios.post(`${BANK}/429?key=${seconds}`, undefined, { proxy: false }).catch(e => e)
const [release, refund] = ['release', 'refund'].map(verb => pawl.undoFunction(verb, order => post(verb, order, pawl.actionKey())))

async function charge(order, key, sql = pool, signal = pawl.signal()) {
  const [kind, detail] = (await post('charge', order, key, signal)).split(' ')
  if (kind === 'declined') throw new Declined('declined')
  if (kind === 'stored') throw new Stored('declined')
  if (kind === 'bug') detail.trim()
  if (kind === 'hang') await post('hang', order, key, pawl.signal())
  if (kind === 'network') await post('drop')
  if (kind === 'time-out') await post('hang', order, key, AbortSignal.timeout(10))
  if (kind === 'wait') throw pawl.retry('busy', '1ms')
  if (kind === 'busy') throw await busy(detail)
  if (kind === 'not-done') throw pawl.notDone(await busy(detail))
  if (kind === 'selected') throw new Selected('selected')
  if (kind === 'unknown') throw new Error('the bank answers 503')
  if (kind === 'misuse') await pawl.act('inner', () => {})
  if (kind === 'sql') await sql.query('SELECT fail($1)', [detail])
  if (kind === 'axios') await axios.post(`${BANK}/${detail}`, undefined, { proxy: false, signal: detail === 'hang' ? AbortSignal.timeout(10) : undefined })
  return kind
}

const Receipt = z.object({ id: z.string(), cents: z.number() })
const chargeForReceipt = async (order, key) => ({ id: await charge(order, key), cents: 99 })

const chargeIn = async (tx, order) => charge(order, (await tx.query("SELECT key FROM pawl_transactions WHERE result = 'open'")).rows[0].key, tx)

const reply = (content, unified) => ({ content: [content], finishReason: { unified }, usage: { inputTokens: {}, outputTokens: {} }, warnings: [] })
const model = new MockLanguageModelV3({
  async doGenerate({ prompt }) {
    const results = prompt.filter(message => message.role === 'tool').map(message => message.content[0].output.value)
    const text = results.includes('paid') ? 'paid' : results.length === 2 && 'failed'
    return text ? reply({ type: 'text', text }, 'stop') : reply({ type: 'tool-call', toolCallId: `c${results.length}`, toolName: 'pay', input: '{}' }, 'tool-calls')
  },
})

async function agent(order, catches, options) {
  const tools = { pay: tool({ inputSchema: z.object({}), execute: () => charge(order, toolKey()) }) }
  const failure = ({ steps }) => !catches && steps.at(-1).content.find(part => part.type === 'tool-error')
  const result = await generateText(durable({ model, tools, prompt: 'Pay', stopWhen: [stepCountIs(5), failure] }, options))
  if (failure(result)) throw failure(result).error
  return result.text
}

function pay(order, { place, catches, attempts, first, no_undo, key_life, at_most_once }) {
  const timeout = place === 'blocking' ? '20ms' : undefined
  const policy = pawl.backoff({ attempts: attempts || undefined, first: `${first}ms`, timeout, keyLife: key_life ? `${key_life}ms` : undefined, on: e => e instanceof Selected })
  const options = [policy, no_undo ? undefined : pawl.undo(refund), at_most_once ? pawl.atMostOnce : undefined]
  if (place === 'vercel_ai') return agent(order, catches, { toolPolicy: policy, atMostOnce: at_most_once ? ['pay'] : [] })
  if (place === 'receipt') return pawl.actOn('charge', chargeForReceipt, order, policy, Receipt).then(receipt => receipt.id)
  if (place === 'keyless') return pawl.actOn('charge', (id, _key) => charge(id, ''), order, ...options)
  if (place === 'blocking') return pawl.actOn('charge', (_, key) => charge(order, key, pool, null), order, ...options)
  return place === 'action' ? pawl.actOn('charge', charge, order, ...options) : databases[place].transactOn('charge', chargeIn, order, ...options)
}

const order = pawl.workflow('order', async (input, id) => {
  await pawl.actOn('reserve', (_, key) => post('reserve', id, key), id, pawl.undo(release))
  try {
    return await pay(id, input)
  } catch (e) {
    if (!input.catches) throw e
    return pawl.isRefusal(e) ? 'refused' : pawl.outcomeUnknown(e) ? 'in doubt' : 'failed'
  }
}, { errors: [AxiosError, Declined] })

await pawl.serve(order, release, refund)
console.log('the player is ready')
