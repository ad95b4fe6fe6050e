// The component depots in TypeScript: the actors of depot.go and anomaly.go, between the same
// tail calls. Its arguments are its name, and the world as JSON.
import { Actor, Failure, serve, tail, tell } from 'pawl'

type World = { ports: string[]; ships: string[]; containers: number; capacity: number; usualLoad: number; maintenanceDays: number }
type Sailing = { ship: number; from: string; to: string; departs: number; arrives: number }
type Booking = { reference: string; sailing: Sailing; count: number; order: string; refused?: string }
type Lot = { order: string; reference: string; voyage: string; containers: number[] }
type Cargo = { sailing: Sailing; lots: Lot[] | null; empty: number[] | null; failed: number[] | null }
type Effect = 'maintained' | 'replaced' | 'spoiling' | 'known'

const host = process.argv[2]
const world: World = JSON.parse(process.argv[3])

/** A worker in Go hosts this type. */
abstract class Voyage extends Actor {
  abstract confirm(booking: Booking): Booking
  abstract sail(cargo: Cargo): void
  abstract fail(container: number): Effect
}

const idOf = (s: Sailing) => `${world.ships[s.ship]}-${s.departs}`
const containersOf = (lots: Lot[] | null) => (lots ?? []).flatMap(lot => lot.containers)

/** Removes the elements that match from a list, and returns them. */
function extract<T>(list: T[], match: (x: T) => boolean): T[] {
  const found = list.filter(match)
  list.splice(0, list.length, ...list.filter(x => !match(x)))
  return found
}

class Hosted extends Actor {
  host(): string {
    return host
  }
}

class Depot extends Hosted {
  static idle = '20s' as const
  free: number[] = []
  lots: Lot[] = []
  failed: number[] = [] // containers of lots for which there was no replacement
  repairs: { container: number; until: number }[] = []
  came = 0
  went = 0
  day = 0

  allocate(b: Booking): Booking {
    const voyage = idOf(b.sailing)
    if (this.free.length < b.count) b.refused = 'the depot has too few containers'
    else this.lots.push({ order: b.order, reference: b.reference, voyage, containers: this.free.splice(0, b.count) })
    return tail(Voyage.ref(voyage).confirm, b)
  }

  load(sailing: Sailing): void {
    const voyage = idOf(sailing)
    const lots = extract(this.lots, lot => lot.voyage === voyage)
    const full = containersOf(lots)
    const empty = this.free.splice(0, Math.min(world.usualLoad - full.length, this.free.length - world.capacity))
    this.went += full.length + empty.length
    tell(anomalies.move, { containers: [...full, ...empty], to: world.ports.length + sailing.ship, voyage })
    return tail(Voyage.ref(voyage).sail, { sailing, lots, empty, failed: extract(this.failed, n => full.includes(n)) })
  }

  unload({ sailing, lots, empty, failed }: Cargo): void {
    const containers = containersOf(lots).concat(empty ?? [])
    this.came += containers.length
    for (const container of containers) {
      if (failed?.includes(container)) this.repairs.push({ container, until: sailing.arrives + world.maintenanceDays })
      else this.free.push(container)
    }
    return tail(anomalies.move, { containers, to: world.ports.indexOf(this.id) })
  }

  dawn(day: number): void {
    this.day = day
    this.free.push(...extract(this.repairs, r => r.until <= day).map(r => r.container))
  }

  fail(container: number): Effect {
    if (this.failed.includes(container) || this.repairs.some(r => r.container === container)) return 'known'
    const lot = this.lots.find(lot => lot.containers.includes(container))
    if (!lot && !this.free.includes(container)) return tail(anomalies.fail, container) // it has just been loaded
    if (this.free.length === 0) {
      this.failed.push(container)
      return 'spoiling'
    }
    this.repairs.push({ container, until: this.day + world.maintenanceDays })
    if (lot) lot.containers[lot.containers.indexOf(container)] = this.free.shift()!
    else extract(this.free, n => n === container)
    return lot ? 'replaced' : 'maintained'
  }

  stock(): object {
    return { ...this, host }
  }
}

class AnomalyManager extends Hosted {
  at = new Uint8Array(world.containers)
  voyages: Record<number, string> = {} // by the place of a ship

  move({ containers, to, voyage }: { containers: number[]; to: number; voyage?: string }): void {
    for (const n of containers) this.at[n] = to
    if (voyage) this.voyages[to] = voyage
  }

  fail(container: number): Effect {
    if (!(container in this.at)) throw new Failure(`there is no container ${container}`)
    const place = this.at[container]
    return tail(place in this.voyages ? Voyage.ref(this.voyages[place]).fail : Depot.ref(world.ports[place]).fail, container)
  }

  places(): string {
    return Buffer.from(this.at).toString('base64') // as Go encodes bytes
  }
}

const anomalies = AnomalyManager.ref('main')
await serve(Depot, AnomalyManager)
console.log('shipping is ready')
