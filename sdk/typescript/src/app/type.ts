import { Actor, construct, type ActorClass } from '../calls/actor.js'
import { nameOf } from '../calls/names.js'
import { noFields, Workflow, WorkflowRun } from '../calls/workflow.js'
import { backoffsOf } from '../running/backoff.js'
import { context } from '../running/context.js'
import type { Hosted } from '../running/execution.js'
import { limitsOf } from '../running/limit.js'
import { LogField } from '../running/log.js'
import { State } from '../running/state.js'
import { seconds, text, workflowMethod, type Fields, type Fn } from '../wire/messages.js'

/** A class of actors, or a workflow. */
export type Servable = ActorClass | Workflow

/** Returns the type of a class or a workflow for this process to host. It throws if that has a mistake. */
export const typeOf = (servable: Servable): Hosted => (servable instanceof Workflow ? workflowType(servable) : new Type(servable))

/** A link tells by the identity of `of` whether a name is served again, or by another class or workflow. */
const workflowTypes = new WeakMap<Workflow, Hosted>()

function workflowType(workflow: Workflow): Hosted {
  if (workflowTypes.has(workflow)) return workflowTypes.get(workflow)!
  const { name, code, options: { keep, input, retried, limit, parkOnPanic, checked, errors } } = workflow
  if (!code) throw new TypeError(`the workflow ${name} is declared without its function, so this process cannot host it: write workflow(name, async input => { ... })`)
  const byMethod = <V>(value?: V) => value && { [workflowMethod]: value }
  const of = { input: byMethod(input), limits: byMethod(limit), retried: byMethod(retried) }
  const self = noFields(name)
  const method = (given: unknown) => {
    const run = context.getStore()!.run!
    return code.call(self, given, run.message.to[1], new WorkflowRun(run))
  }
  const type: Hosted = {
    name,
    of,
    checked,
    errors: errors ?? (checked ? [] : undefined),
    methods: new Map([[workflowMethod, method]]),
    description: {
      methods: [workflowMethod],
      keep: keep && seconds(keep),
      limits: of.limits && limitsOf(of.limits),
      backoff: of.retried && backoffsOf(of.retried),
      park_on_panic: parkOnPanic,
      checked,
    },
    make: () => new State(name, {}),
  }
  workflowTypes.set(workflow, type)
  return type
}

/** A class that this process hosts. */
class Type implements Hosted {
  readonly name: string
  readonly methods = new Map<string, Fn>()
  readonly description: Fields // for the hello
  readonly #blank?: State

  constructor(readonly of: ActorClass) {
    if (!(of?.prototype instanceof Actor)) throw new TypeError(`${of?.name ?? of} is not a class that extends Actor, nor the result of workflow(name, code)`)
    this.name = text('the name of an actor type', nameOf(of))
    for (let p = of.prototype; p !== Actor.prototype; p = Object.getPrototypeOf(p)) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(p))) {
        if (typeof value !== 'function' || /^(_.*|constructor|activate|deactivate)$/.test(name) || this.methods.has(name)) continue
        if (value.length > 1) throw new TypeError(`${this.name}.${name} has ${value.length} parameters: take one object, or name a helper #${name}`)
        this.methods.set(name, value)
      }
    }
    for (const name of [...(of.readOnly ?? []), ...Object.keys(of.input ?? {})]) {
      if (!this.methods.has(name)) throw new TypeError(`readOnly or input of ${this.name} names ${name}, which is none of its methods`)
    }
    this.#blank = this.make('blank')
    const { object } = this.#blank
    const fields = Object.getOwnPropertyNames(object).filter(name => name !== 'id')
    const logs = fields.filter(name => object[name] instanceof LogField)
    this.description = {
      methods: [...this.methods.keys()],
      readonly: of.readOnly,
      limits: of.limits && limitsOf(of.limits),
      backoff: of.retried && backoffsOf(of.retried),
      fields: fields.filter(name => !logs.includes(name)),
      logs: logs.length > 0 ? logs : undefined,
      indexes: of.indexes,
      was: of.was,
      idle: of.idle && seconds(of.idle),
      park_on_panic: of.parkOnPanic,
      actions_only: of.actionsOnly,
    }
  }

  make(id: string): State {
    return new State(this.name, construct(this.of, id) as unknown as Fields, this.#blank)
  }
}
