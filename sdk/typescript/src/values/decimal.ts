// Makes a result with a Decimal of Prisma or decimal.js a compile error. At run time such a result is refused only after its action has happened.
//
// A constraint would also reject generic code, whose result type is unknown. So a further overload matches only such results, and cannot be awaited.

interface Decimal {
  readonly d: readonly number[]
  readonly e: number
  readonly s: number
  toFixed(): string
}

/** A Decimal that may be null does not count, since a program whose column is always null works. */
type HasDecimal<T, Depth extends unknown[] = []> = 0 extends 1 & T ? false
  : [T] extends [never] ? false
  : [T] extends [Decimal] ? true
  : Depth['length'] extends 4 ? false
  : InMembers<T, [...Depth, unknown]>

type InMembers<T, Depth extends unknown[]> = T extends readonly (infer Item)[] ? HasDecimal<Item, Depth>
  : T extends Function | Date | ArrayBufferView | Decimal ? false
  : T extends object ? { [Name in keyof T]: HasDecimal<T[Name], Depth> }[keyof T]
  : false

/** The rest parameters of that overload. The compiler first tries it with an unknown result, if the code has parameters without types. */
export type IfDecimal<T, Options extends unknown[]> = unknown extends T ? Options : true extends HasDecimal<Awaited<T>> ? Options : [never]

interface Refused {
  then(this: 'Pawl cannot record a Decimal: convert it in the action, as with toFixed(), or select other columns', use: () => unknown): unknown
}

/** The result of that overload. */
export type DecimalResult<T> = unknown extends T ? Promise<Awaited<T>> : Refused
