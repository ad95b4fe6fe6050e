// Mistakes that the type checker must refuse. This file is checked, and never run.

import { act, actOn, Actor, all, any, ask, defer, delegate, receive, serve, sleep, workflow, find, follow, log, watch, later, map, once, schedule, start, tail, tell, topic, undo, undoFunction, readStep, type Answer } from 'pawl'

export class Shop extends Actor {
  seats = map<number>()

  add(n: number): number { return n }
  async title(): Promise<string> { return '' }
  decided(answer: Answer<boolean>): string { return answer.error ? answer.error.code : String(answer.value satisfies boolean) }

  async mistakes(): Promise<string> {
    const shop = Shop.ref('a')
    ;(await once('a', shop.add, 1, undo(this.title))) satisfies number
    ;(await (await start(shop.title)).result()) satisfies string
    tail(shop.title) satisfies string
    // @ts-expect-error: wrong input
    await shop.add('1')
    // @ts-expect-error: no such method
    await shop.sub(1)
    // @ts-expect-error: a field is no method
    shop.seats
    // @ts-expect-error: missing await
    shop.add(1) satisfies number
    // @ts-expect-error: missing input
    tell(shop.add)
    // @ts-expect-error: no input is wanted
    tell(shop.title, 1)
    // @ts-expect-error: no duration
    later('soon', this.title)
    // @ts-expect-error: wrong input
    await once('a', shop.add, '1')
    // @ts-expect-error: wrong input of the undo
    await act('a', key => key, undo(shop.add, '1'))
    // @ts-expect-error: a number is no string
    ;(await act(this, 'a', key => key.length, undo(shop.add, 1))) satisfies string
    // @ts-expect-error: wrong input
    await start(shop.add, '1', { key: 'k' })
    // @ts-expect-error: wrong input
    schedule('a', '* * * * *', shop.add, '1')
    // @ts-expect-error: wrong event
    topic<string>('t').subscribe(shop.add)
    // @ts-expect-error: wrong value
    this.seats.set('a', '1')
    // @ts-expect-error: wrong answer
    this.decided({ value: await (await ask<number>('a')).wait() })
    // @ts-expect-error: wrong result of the tail call
    return tail(shop.add, 1)
  }
}

export class Talk extends Actor {
  said = log<string>()

  async speak(): Promise<number> {
    // @ts-expect-error: wrong entry
    this.said.append(1)
    for await (const u of follow(Talk.ref('t').said)) if (u.kind === 'entry') return u.value.length
    for await (const n of watch(Talk.ref('t').speak)) return n
    // @ts-expect-error: a method is no log
    follow(Talk.ref('t').speak)
    return 0
  }
}

export class Turn extends Actor {
  send(): void {
    defer(this.ended)
    // @ts-expect-error: a deferred method has no input of its own
    defer(this.say)
  }
  ended(_end: Answer<void>): void {}
  say(_text: string): void {}
}

export class Ticket extends Actor {
  status: 'open' | 'closed' = 'open'
  due = new Date()

  async sweep(): Promise<void> {
    for await (const { ref } of find(Ticket, 'due', { to: new Date() })) await ref.sweep()
    // @ts-expect-error: no such value
    find(Ticket, 'status', 'lost')
    // @ts-expect-error: no field
    find(Ticket, 'sweep', {})
  }
}

const nap = workflow('nap', async () => void (await sleep('nap', '1d')))

export const order = workflow('order', async (cents: number, _id, run) => {
  const charge = async (amount: number, key: string) => `${key} ${amount}`
  ;(await actOn(run, 'charge', charge, cents)) satisfies string
  ;(await actOn('double', n => 2 * n, cents)) satisfies number
  // @ts-expect-error: a string is no number
  await actOn('charge', charge, 'five')
}, { errors: [RangeError] })

export const trial = workflow('trial', async (days: number, id): Promise<string> => {
  const first = await any({ paid: receive<number>('paid'), late: sleep('grace', new Date()), ok: await ask<boolean>('ok') })
  if (first.name === 'paid' && !first.error) first.value satisfies number
  // @ts-expect-error: no such name
  if (first.name === 'payed') return ''
  const [sum, title] = await all([delegate('a', Shop.ref(id).add, 1), delegate('b', Shop.ref(id).title)])
  sum.value satisfies number | undefined
  // @ts-expect-error: a string is no number
  title.value satisfies number | undefined
  ;(await any([1, 2].map(n => delegate('a', Shop.ref(id).add, n)))).value satisfies number | undefined
  ;(await Promise.all([receive<Date>('at'), once(Shop.ref(id).add, 1, undo(nap.ref(id)))])) satisfies [Date, number]
  // @ts-expect-error: an action is no wait
  await any({ a: act('a', () => 1) })
  // @ts-expect-error: wrong input
  await start(trial.ref(id), '1')
  // @ts-expect-error: missing input
  await start(trial.ref(id))
  await start(nap.ref(id), undefined, { within: '1d' })
  ;(await (await workflow<number, Date>('other').attach(id)).result()) satisfies Date
  await serve(Shop, nap, trial)
  return tail(trial.ref(id), days - 1)
}, { keep: '30d' })

/** The package's types for Temporal need no library of the compiler. */
export function temporal(instant: { [Symbol.toStringTag]: 'Temporal.Instant' }, day: { [Symbol.toStringTag]: 'Temporal.PlainDate' }, length: { [Symbol.toStringTag]: 'Temporal.Duration' }): unknown[] {
  // @ts-expect-error: a day is no point in time
  return [sleep('day', day),
    sleep('instant', instant), sleep('length', length), receive('paid', { within: length })]
}

declare function mail(to: string, urgency: 'low' | 'high', key: string): Promise<number>
declare function pay(price: { currency: 'EUR' | 'USD' }, cents: number, lines: string[], note: string | undefined): string
const recall = undoFunction('recall', (to: string, urgency: string, key: string, id: number | undefined) => [to, urgency, key, id])

workflow('several', async (cents: number, _id, run) => {
  ;(await actOn('mail', mail, 'ann', 'high')) satisfies number
  ;(await actOn(run, 'mail', mail, 'ann', 'low', undo(recall), readStep)) satisfies number
  ;(await actOn('pay', pay, { currency: 'EUR' }, cents, [], undefined, readStep)) satisfies string
  ;(await actOn('repeat', (text, times, key) => text.repeat(times) + key.length, 'a', cents)) satisfies string
  // @ts-expect-error
  await actOn('mail', mail, 'ann', 'soon')
  // @ts-expect-error
  await actOn('mail', mail, 'ann', undo(recall))
  // @ts-expect-error
  await actOn('pay', pay, { currency: 'EUR' }, cents)
  // @ts-expect-error
  await actOn('price', (_item: string, _count: number) => ({ d: [1], e: 0, s: 1, toFixed: () => '1' }), 'vase', 2)
})

export async function twice<T>(code: (a: string, b: number) => Promise<T>): Promise<T> {
  return await actOn('twice', code, 'a', 2)
}
