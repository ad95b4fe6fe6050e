// The snippet of the guide to large values.

import { randomUUID } from 'node:crypto'
import { actOn, Actor, Failure, later, tell, workflow } from 'pawl'
import { advance } from 'pawl/testing'
import { play } from './partners.js'

// snippet: document
class Document extends Actor {
  current = '' // the name of an object
  reserved: string[] = [] // the uploads that may still be committed

  async reserve(): Promise<string> {
    const name = randomUUID()
    this.reserved.push(name)
    await later('2h', this.expire, name)
    return name
  }

  async commit(name: string): Promise<void> {
    if (!this.reserved.includes(name)) throw new Failure('the upload has expired')
    this.reserved = this.reserved.filter(other => other !== name)
    if (this.current) await later('2h', discard.ref(this.current), this.current)
    this.current = name
  }

  async expire(name: string): Promise<void> {
    if (!this.reserved.includes(name)) return
    this.reserved = this.reserved.filter(other => other !== name)
    await tell(discard.ref(name), name)
  }
}

const discard = workflow('discard', (name: string) => actOn('remove', removeObject, name))
// end of snippet

const bucket = new Map<string, string>()

async function removeObject(name: string): Promise<void> {
  console.log('remove', bucket.get(name))
  bucket.delete(name)
}

export async function main(): Promise<void> {
  await play('documents', [Document, discard], async () => {
    const film = Document.ref('film')
    const upload = async (content: string): Promise<string> => {
      const name = await film.reserve()
      bucket.set(name, content)
      return name
    }
    await film.commit(await upload('draft'))
    const final = await upload('final')
    await film.commit(final)
    await advance('3h')
    await upload('abandoned')
    await advance('3h')
    console.log(bucket.get(final))
  })
}
