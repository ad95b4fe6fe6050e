// Tells the arguments of an action from the options that follow them, and checks them against its function and its undo function.

import { Marked } from '../wire/marks.js'
import type { Fn, Message } from '../wire/messages.js'
import { misuse } from './misuse.js'
import { parametersOf } from './parameters.js'
import { at } from './place.js'

const isKey = (name = ''): boolean => /^_?(idempotency_?)?key$/i.test(name)

const mayBeKey = (name: string): boolean => /key|idem|^[_.]|^k$/i.test(name)

/** A minifier has named the parameters, so they say nothing. */
const areMinified = (names: string[]): boolean => names.every(name => name.length <= 2)

function refuse(text: string, advice: string): never {
  throw misuse('bad_method', `${text}${at(new Error())}: ${advice}`)
}

/** Returns the arguments and the options. The function of a transaction has a parameter before its arguments, and none for the key. */
export function split(action: string, code: Fn, values: unknown[], isOption: (v: unknown) => boolean, inTransaction: boolean): [given: unknown[], options: unknown[]] {
  const first = values.findIndex((v, i) => i > 0 && isOption(v))
  let count = first < 0 ? Math.max(values.length, 1) : first
  if (!values.slice(count).every(v => !v || isOption(v))) refuse(`the action "${action}" has an argument after an option`, 'write the arguments first')
  if (count > 1 && values.slice(1, count).every(v => v === undefined) && !(inTransaction ? code.length > 2 : takesUndefined(action, code))) count = 1
  if (count > 1) checkArguments(action, code, count, inTransaction)
  return [Array.from({ length: count }, (_, i) => values[i]), values.slice(count)]
}

/** After one argument, undefined is a second argument or an absent option. A wrong guess would lose the key, or send it as data. */
function takesUndefined(action: string, code: Fn): boolean {
  const names = parametersOf(code)
  if (code.length > 2) return true
  if (names.length < 2 || mayBeKey(names[1]!) || areMinified(names)) return false
  if (names.length > 2 || code.length < 2) return true
  return refuse(`the action "${action}" cannot tell whether undefined is meant for the parameter ${names[1]}`, 'add a last parameter key, or name this one key if it is for the idempotency key')
}

/** The compiler cannot see that an argument is missing if its type is string, since the key would take its place. */
function checkArguments(action: string, code: Fn, count: number, inTransaction: boolean): void {
  const names = parametersOf(code).slice(Number(inTransaction))
  const next = names[count]
  const isMissing = code.length > count + 1 || (!inTransaction && next !== undefined && !mayBeKey(next) && !areMinified(names))
  if (isMissing) refuse(`the action "${action}" has no value for the parameter ${next || count + 1}`, inTransaction ? 'pass one' : 'pass one, or name the parameter key if it is for the idempotency key')
  if (names.length > 0 && names.length < count && names.at(-1)![0] !== '.') {
    refuse(`the action "${action}" gets ${count} arguments, but its function takes ${names.length}`, 'remove the others. An option comes from a function such as undo or backoff')
  }
  const taken = inTransaction ? -1 : names.slice(0, count).findIndex(isKey)
  if (taken >= 0 && !isKey(next)) {
    refuse(`the action "${action}" would get its argument ${taken + 1} as the parameter ${names[taken]}`, 'make the idempotency key the last parameter, or rename this one')
  }
}

/** Refuses an undo function that would get an argument of its step as the key, or the key as an argument. */
export function checkUndoParameters(action: string, undo: string, code: Fn, count: number): void {
  const names = parametersOf(code)
  const position = names.findLastIndex(isKey)
  if (position < 1 || isKey(names[count])) return
  refuse(`the undo function ${undo} takes ${position} of the arguments before its key, but the action "${action}" has ${count}`, 'give both the same arguments')
}

/** The note on an input that is the list of several arguments. */
const several = '0*'

/** Marks the encoded list of several arguments, so that an undo function gets them one by one. */
export const asSeveral = (list: unknown): Marked => (list instanceof Marked ? new Marked(list.plain, list.marks ? `${several},${list.marks}` : several) : new Marked(list, several))

/** Returns the arguments of the step that an undo function undoes. */
export const argumentsOfStep = (run: Message & { marks?: Record<string, string> }, input: unknown): unknown[] => (run.marks?.['input']?.startsWith(several) ? (input as unknown[]) : [input])
