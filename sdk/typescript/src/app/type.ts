import { Actor, construct, type ActorClass } from '../calls/actor.js'
import { act, undoneId } from '../calls/flow.js'
import { nameOf } from '../calls/names.js'
import { UndoFunction } from '../calls/undofunction.js'
import { noFields, Workflow, WorkflowRun } from '../calls/workflow.js'
import { argumentsOfStep } from '../running/arguments.js'
import { backoffsOf, noteDefined } from '../running/backoff.js'
import { context } from '../running/context.js'
import { Conversions } from '../running/conversions.js'
import type { Hosted } from '../running/execution.js'
import { inputOfTries } from '../running/inputs.js'
import { limitsOf } from '../running/limit.js'
import { LogField } from '../running/log.js'
import { Entries } from '../running/map.js'
import { callWorkflow } from '../running/stack.js'
import { State } from '../running/state.js'
import { finish } from '../running/unfinished.js'
import { described } from '../values/indexes.js'
import { received } from '../values/data.js'
import { pathsOf, whyUnusable } from '../values/former.js'
import { sharedForms } from '../values/forms.js'
import { seconds, text, undoMethod, workflowMethod, type Fields, type Fn } from '../wire/messages.js'

/** Anything that `serve` accepts: an actor class, a workflow, or an undo function. */
export type Servable = ActorClass | Workflow | UndoFunction

/** Returns the type of a class, a workflow or an undo function for this process to host. It throws if that has a mistake. */
export function typeOf(servable: Servable): Hosted {
  if (!(servable instanceof Workflow || servable instanceof UndoFunction)) return new Type(servable)
  if (!declaredTypes.has(servable)) declaredTypes.set(servable, servable instanceof Workflow ? workflowType(servable) : undoType(servable))
  return declaredTypes.get(servable)!
}

/** A link tells by the identity of `of` whether a name is served again, or by another class or workflow. */
const declaredTypes = new WeakMap<Workflow | UndoFunction, Hosted>()

function undoType({ name, code, options, input: schema }: UndoFunction): Hosted {
  if (!code) throw new TypeError(`the undo function ${name} is declared without its code, so this process cannot host it: write undoFunction(name, (input, key, result) => ...)`)
  const method = (input: unknown) => {
    const [key, result] = [undoneId(), received('the result', context.getStore()!.run!.message.value)]
    const nextArguments = inputOfTries([...argumentsOfStep(context.getStore()!.run!.message, input), key, result])
    return act(name, async () => finish((code as Fn)(...nextArguments())), ...options)
  }
  const of = { input: schema && { [undoMethod]: schema } }
  return { name, of, methods: new Map([[undoMethod, method]]), description: { methods: [undoMethod] }, make: () => new State(name, {}) }
}

function workflowType(workflow: Workflow): Hosted {
  const { name, code, options: { keep, input, retried, limit, limitRuns, errors, was } } = workflow
  if (!code) throw new TypeError(`the workflow ${name} is declared without its function, so this process cannot host it: write workflow(name, async input => { ... })`)
  const byMethod = <V>(value?: V) => value && { [workflowMethod]: value }
  const of = { input: byMethod(input), limits: byMethod(limit), retried: byMethod(retried) }
  const self = noFields(name)
  const method = (given: unknown) => {
    const run = context.getStore()!.run!
    return callWorkflow(code, self, given, run.message.to[1], new WorkflowRun(run))
  }
  return {
    name,
    of,
    file: workflow.file,
    errors: errors ?? [],
    methods: new Map([[workflowMethod, method]]),
    description: {
      methods: [workflowMethod],
      keep: keep && seconds(keep),
      limit_runs: limitRuns?.members,
      limits: of.limits && limitsOf(of.limits),
      backoff: of.retried && backoffsOf(of.retried),
      former_steps: was,
    },
    make: () => new State(name, {}),
  }
}

/** A class that this process hosts. */
class Type implements Hosted {
  readonly name: string
  readonly methods = new Map<string, Fn>()
  readonly description: Fields // for the hello
  readonly conversions?: Conversions
  readonly #blank?: State

  constructor(readonly of: ActorClass) {
    if (!(of?.prototype instanceof Actor)) throw new TypeError(`${of?.name ?? of} is not a class that extends Actor, nor the result of workflow(name, code)` +
      ': for an actor, extend Actor. For a workflow, wrap the function in workflow(name, code), and pass the result')
    this.name = text('the name of an actor type', nameOf(of))
    noteDefined(`the first use of the class ${this.name}`)
    for (let p = of.prototype; p !== Actor.prototype; p = Object.getPrototypeOf(p)) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(p))) {
        if (typeof value !== 'function' || /^(_.*|constructor|activate|deactivate)$/.test(name) || this.methods.has(name)) continue
        if (value.length > 1) throw new TypeError(`${this.name}.${name} has ${value.length} parameters: take one object instead, because a method of an actor has at most one input. If it is a helper, make it private: #${name}`)
        this.methods.set(name, value)
      }
    }
    for (const name of [...(of.readOnly ?? []), ...Object.keys(of.input ?? {})]) {
      if (!this.methods.has(name)) throw new TypeError(`static readOnly or static input of ${this.name} names ${name}, which is none of its methods: check the spelling`)
    }
    this.#blank = this.make('blank')
    const { object } = this.#blank
    const fields = Object.getOwnPropertyNames(object).filter(name => name !== 'id')
    const logs = fields.filter(name => object[name] instanceof LogField)
    const paths = pathsOf(of.was, object)
    for (const [path, former] of paths) {
      const field = path.split('.')[0]!
      const reason = fields.includes(field) ? whyUnusable(path, former, paths, object) : `the class has no field ${field}. Begin the path with a field, or remove the declaration`
      if (reason) throw new TypeError(`static was of ${this.name} cannot apply ${path}: ${reason}`)
    }
    if (of.stateVersion !== undefined && !Number.isSafeInteger(of.stateVersion)) throw new TypeError(`static stateVersion of ${this.name} must be an integer`)
    this.conversions = of.conversions && new Conversions(this.name, of.conversions, [...logs, ...fields.filter(name => object[name] instanceof Entries)])
    this.description = {
      methods: [...this.methods.keys()],
      readonly: of.readOnly,
      limits: of.limits && limitsOf(of.limits),
      backoff: of.retried && backoffsOf(of.retried),
      fields: fields.filter(name => !logs.includes(name)),
      logs: logs.length > 0 ? logs : undefined,
      maps: fields.filter(name => object[name] instanceof Entries),
      forms: sharedForms(this.#blank.forms(), () => this.make('another blank').forms()),
      removed: of.removed,
      indexes: of.indexes?.map(index => described(index, object)),
      was: of.was && Object.fromEntries(Object.entries(of.was).filter(([name]) => !paths.some(([path]) => path === name))),
      idle: of.idle && seconds(of.idle),
      actions_only: of.actionsOnly,
      conversions: this.conversions?.versions,
      state_version: of.stateVersion,
    }
  }

  make(id: string): State {
    return new State(this.name, construct(this.of, id) as unknown as Fields, this.#blank, this.of.was)
  }
}
