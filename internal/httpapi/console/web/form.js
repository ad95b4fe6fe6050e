// Fields for a JSON value: one for each member of an object with a schema, or one for all.
import { useState } from 'preact/hooks'
import { parse } from './api.js'
import { html, isObject } from './parts.js'

export const Field = ({ label, ...rest }) => html`<label>${label}<input autocomplete="off" ...${rest} /></label>`
export const Check = ({ label, ...rest }) => html`<label class="check"><input type="checkbox" ...${rest} />${label}</label>`

const members = (object, of) => Object.fromEntries(Object.entries(object ?? {}).map(([name, x]) => [name, of(x)]))

/** Returns a value of a schema's shape, to be filled in. */
function blank(schema) {
  if (schema.type === 'object') return members(schema.properties, blank)
  if (schema.type === 'array') return schema.items?.properties ? [blank(schema.items)] : []
  if (schema.format === 'date-time') return new Date().toISOString()
  return { string: '', integer: 0, number: 0, boolean: false }[schema.type] ?? null
}

/** Returns the schema of an example. */
export const schemaOf = x =>
  isObject(x) && !Array.isArray(x) ? { type: 'object', properties: members(x, schemaOf) } : { type: typeof x }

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
  const names = schema?.properties && isObject(value) ? Object.keys({ ...schema.properties, ...value }) : []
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
