// Temporal's values are data, and everything that takes a Date or a duration takes them.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as pawl from 'pawl'
import { advance, explore } from 'pawl/testing'
import { data } from '../dist/values/data.js'
import { fromRecorded, recorded } from '../dist/wire/marks.js'

const { Duration, Instant, PlainDate, PlainDateTime, PlainMonthDay, PlainTime, PlainYearMonth, ZonedDateTime } = Temporal

/** Each value with the text that other languages see. */
const samples = [
  [Instant.from('2026-01-02T03:04:05.123456789Z'), '2026-01-02T03:04:05.123456789Z'],
  [ZonedDateTime.from('2026-10-25T02:30+01:00[Europe/Vienna]'), '2026-10-25T02:30:00+01:00'], // an hour that the zone repeats
  [ZonedDateTime.from('2026-01-02T03:04[-03:30][u-ca=hebrew]'), '2026-01-02T03:04:00-03:30'],
  [ZonedDateTime.from('1960-01-01T00:00[Africa/Monrovia]'), '1960-01-01T00:44:30+00:00'], // an offset with seconds
  [PlainDate.from('2026-01-02'), '2026-01-02'],
  [PlainDate.from('2026-01-02[u-ca=japanese]'), '2026-01-02[u-ca=japanese]'],
  [PlainTime.from('03:04:05.5'), '03:04:05.5'],
  [PlainDateTime.from('2026-01-02T03:04'), '2026-01-02T03:04:00'],
  [PlainYearMonth.from('2026-01'), '2026-01'],
  [PlainMonthDay.from('02-29'), '02-29'],
  [Duration.from({ months: 1, hours: 36 }), 'P1MT36H'],
  [Duration.from({ days: -1, milliseconds: -1500 }), '-P1DT1.5S'],
]
const values = samples.map(([value]) => value)

/** deepEqual cannot see into these objects. */
const described = list => list.map(v => `${v.constructor.name} ${v} ${v.milliseconds} ${v.epochNanoseconds}`)

const play = async (classes, scenario, failures = 0) => assert.ok((await explore(classes, scenario, { failures })).complete)

test('each value comes back as it was, and is plain text for other languages', () => {
  const encoded = data('the value', values)
  assert.deepEqual(encoded.plain, samples.map(([, text]) => text))
  assert.deepEqual(described(fromRecorded(recorded(encoded))), described(values))
  assert.match(data('the value', values[1]).marks, /\b0t3600 Europe\/Vienna\b/, 'Python and Java get the zone')
  assert.throws(() => data('the value', new (class Day extends PlainDate {})(2026, 1, 2)), /is a Day, which is not data/)
})

test('they are the input, the results and the events of a workflow, also in a replay', async () => {
  const flow = pawl.workflow('flow', async input => [input, await pawl.act('charge', () => values, pawl.readStep), await pawl.receive('go')])
  await play([flow], async () => {
    const run = await pawl.start(flow.ref('a'), values)
    await advance('1d')
    await pawl.offer(flow.ref('a'), 'go', values)
    assert.deepEqual((await run.result()).map(described), Array(3).fill(described(values)))
  }, 1)
})

test('they are durable fields, which an index finds', async () => {
  class Loan extends pawl.Actor {
    static indexes = ['due']
    due = Instant.fromEpochMilliseconds(0)
    all = []
    keep(due) { Object.assign(this, { due, all: values }) }
    read() { return [this.due, ...this.all] }
  }
  const due = Instant.from('2026-01-02T03:04:05.5Z')
  await play([Loan], async () => {
    await Loan.ref('a').keep(due)
    await advance('1d')
    assert.deepEqual(described(await Loan.ref('a').read()), described([due, ...values]))
    const found = async range => (await Array.fromAsync(pawl.find(Loan, 'due', range))).map(hit => hit.id)
    assert.deepEqual([await found({ from: Instant.from('2026-01-02T03:04:05Z') }), await found({ to: due }), await found(due)], [['a'], [], ['a']])
  }, 1)
})

test('waits take a duration, an instant and a zoned time', async () => {
  const hours = count => Duration.from({ hours: count })
  const flow = pawl.workflow('flow', async () => {
    const began = Temporal.Now.instant()
    const ends = []
    for (const wait of [
      () => pawl.sleep('duration', Duration.from({ weeks: 1, days: 1, minutes: 60 })),
      () => pawl.sleep('instant', began.add(hours(200))),
      () => pawl.sleep('zoned', began.add(hours(210)).toZonedDateTimeISO('Asia/Kathmandu')),
      () => assert.rejects(async () => pawl.receive('never', { within: hours(10) }), pawl.Expired),
    ]) {
      await wait()
      ends.push(Math.round(began.until(Temporal.Now.instant()).total('hours')))
    }
    return ends
  })
  await play([flow], async () => {
    const run = await pawl.start(flow.ref('a'), undefined, { after: hours(1), within: hours(1000) })
    await advance(hours(300))
    assert.deepEqual(await run.result(), [193, 200, 210, 220])
    const count = async filter => (await flow.runs(filter)).length
    const past = Instant.fromEpochMilliseconds(0)
    assert.deepEqual([await count({ since: past }), await count({ until: past.toZonedDateTimeISO('UTC') })], [1, 0])
  })
})

test('timers and schedules take them', async () => {
  class Alarm extends pawl.Actor {
    rung = []
    set() {
      pawl.later(Duration.from('PT2H'), this.ring, 'duration')
      pawl.later(pawl.now().toTemporalInstant().add({ hours: 1 }), this.ring, 'instant')
    }
    ring(why) { this.rung.push(why) }
    read() { return this.rung }
  }
  await play([Alarm], async () => {
    const alarm = Alarm.ref('a')
    await alarm.set()
    await advance('3h')
    assert.deepEqual(await alarm.read(), ['instant', 'duration'])
    const from = ZonedDateTime.from('2100-01-31T00:30[Asia/Tokyo]')
    await pawl.schedule('rent', { months: 1, from }, alarm.ring, 'rent')
    const [{ next, zone }] = await pawl.schedules(alarm)
    assert.deepEqual([next.getTime(), zone], [from.epochMilliseconds, 'Asia/Tokyo'])
  })
})

test('a wait refuses a value that is no fixed time', async () => {
  const flow = pawl.workflow('flow', async () => {
    assert.throws(() => pawl.sleep('month', Duration.from({ months: 1 })), /P1M has no fixed length/)
    assert.throws(() => pawl.sleep('day', PlainDate.from('2100-01-01')), /2100-01-01 has no time zone/)
  })
  await play([flow], () => flow.ref('a')())
})
