// Fields for a JSON value: one for each member of an object with a schema, or one for all.
import { useState } from 'preact/hooks'
import { parse } from './api.js'
import { html, isObject } from './parts.js'

export const Field = ({ label, ...rest }) => html`<label>${label}<input autocomplete="off" ...${rest} /></label>`
export const Check = ({ label, ...rest }) => html`<label class="check"><input type="checkbox" ...${rest} />${label}</label>`

const members = (object, of) => Object.fromEntries(Object.entries(object ?? {}).map(([name, x]) => [name, of(x)]))

/** Returns the part of a schema that describes a value: without references, and the first choice that is not null. */
function resolved(schema = {}, root = schema) {
  if (schema.$ref) return resolved(root.$defs?.[schema.$ref.split('/').pop()], root)
  const choices = schema.anyOf ?? schema.oneOf ?? schema.allOf
  if (choices) return resolved(choices.find(c => c.type !== 'null'), root)
  return { ...schema, type: [schema.type].flat().find(type => type !== 'null') }
}

/** Returns a value of a schema's shape, to be filled in. */
function blank(schema, root = schema, depth = 0) {
  const { type, properties, items, prefixItems, format, ...rest } = resolved(schema, root)
  const inner = part => blank(part, root, depth + 1)
  if (depth > 4) return null // a type may contain itself
  if (rest.enum || 'const' in rest) return rest.enum?.[0] ?? rest.const
  if (type === 'object') return members(properties, inner)
  if (type === 'array') return prefixItems?.map(inner) ?? (resolved(items, root).properties && depth < 2 ? [inner(items)] : [])
  if (format === 'date-time') return new Date().toISOString()
  return { string: '', integer: 0, number: 0, boolean: false }[type] ?? null
}

/** Returns the schema of an example. */
export const schemaOf = x =>
  Array.isArray(x) ? { type: 'array', items: x.length ? schemaOf(x[0]) : {} }
    : isObject(x) ? { type: 'object', properties: members(x, schemaOf) } : { type: JSON.isRawJSON?.(x) ? 'number' : x === null ? 'null' : typeof x }

// The name of a field is its kind, and after a colon the member that it is for.
function Member({ label, suffix, value, json }) {
  if (!json && typeof value === 'boolean') {
    return html`<input type="hidden" name=${'json' + suffix} value="false" />
      <${Check} label=${label} name=${'json' + suffix} value="true" defaultChecked=${value} />`
  }
  if (!json && typeof value === 'string' && !/[\r\n]/.test(value)) {
    return html`<${Field} label=${label} name=${'text' + suffix} defaultValue=${value} />`
  }
  const text = JSON.stringify(value, null, 2) ?? ''
  return html`<label>${label}<textarea name=${'json' + suffix} spellcheck=${false}
    rows=${Math.min(10, text.split('\n').length)} defaultValue=${text} /></label>`
}

export function ValueFields({ label, schema, value = schema && blank(schema) }) {
  const [whole, setWhole] = useState(null)
  const { properties } = resolved(schema)
  const names = properties && isObject(value) ? Object.keys({ ...properties, ...value }) : []
  if (whole || !names.length) {
    const json = whole || !schema
    return html`<${Member} label=${json ? label + ', as JSON' : label} suffix="" json=${json} value=${whole ? whole.value : value} />`
  }
  function asJSON(event) {
    try {
      setWhole({ value: valueOf(Object.fromEntries(new FormData(event.target.form))) })
    } catch {
      setWhole({ value })
    }
  }
  return html`
    ${names.map(name => html`<${Member} label=${name} suffix=${':' + name} value=${value[name]} />`)}
    <button type="button" class="plain third" onClick=${asJSON}>Edit as JSON</button>`
}

/** Returns the value of the ValueFields among the fields of a form; undefined if it is empty. */
export function valueOf(fields) {
  const found = []
  for (const [name, text] of Object.entries(fields)) {
    const [, kind, member] = /^(json|text)(?::(.*))?$/s.exec(name) ?? []
    if (!kind) continue
    try {
      const value = kind === 'text' ? text : text.trim() ? parse(text) : undefined
      if (member === undefined) return value
      found.push([member, value])
    } catch (error) {
      throw new Error(`${member ?? 'The value'} is not JSON: ${error.message}`)
    }
  }
  return found.length ? Object.fromEntries(found) : undefined
}
