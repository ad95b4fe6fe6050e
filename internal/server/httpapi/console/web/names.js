// The names of workflows, runs and undos. The API shows each as an actor type with one reserved method, which people never see.
import { link, segment } from './address.js'

export const isWorkflow = x => x?.method === '@workflow'
const reserved = { '@workflow': 'run', '@undo': 'undo' }

/** Returns the name of a method beside its actor: "Ship", or "run" for a workflow. */
export const methodName = method => reserved[method] ?? method

/** Returns "Order.Ship", or only the name of a workflow or of an undo function. */
export const codeName = ({ type, method }) => (method in reserved ? type : `${type}.${method}`)

/** Returns "Ship Order/17", "order/ann" for a run, or the name of an undo function. */
export const callName = ({ type, actor, method }) => (method === '@undo' ? type : method === '@workflow' ? `${type}/${actor}` : `${method} ${type}/${actor}`)

/** Removes the reserved methods from a message of Pawl. */
export const plain = text => text?.replace(/[. ]@(workflow|undo)\b/g, '')

/** Returns the name of a step without its count: "remind" for "remind#2". */
export const stepName = unique => unique.replace(/(?<=.)#\d+$/, '')

export const runLink = ({ type, actor }, parameters) => link(`runs/${segment(type)}/${segment(actor)}`, parameters)
export const workflowLink = name => link('workflows/' + segment(name))

export const openStatuses = ['running', 'waiting', 'queued', 'scheduled', 'retrying', 'parked']
export const statuses = [...openStatuses, 'failed', 'canceled', 'done']
export const isOver = status => !openStatuses.includes(status)
