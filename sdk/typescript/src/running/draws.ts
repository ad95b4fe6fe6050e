// Makes values of 16 or more random bytes.

/** @internal Returns a number in [0, 1). */
export const fractionOf = (bytes: Buffer): number => Number(bytes.readBigUInt64BE() >> 11n) / 2 ** 53

/** @internal Returns a UUID of version 4, and changes the bytes. */
export function uuidOf(bytes: Buffer): string {
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return bytes.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
