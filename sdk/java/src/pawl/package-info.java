/**
 * Workflows and actors that survive crashes. Extend {@link pawl.Workflow} for a process such as an order, or {@link pawl.Actor} for state such
 * as an account. Host the class with {@link pawl.Pawl#serve}, call it through a {@link pawl.Ref}, and test it against crashes with an
 * {@link pawl.Exploration}.
 *
 * <p>For contributors: a Link talks to the engine over a Connection, in the protocol of docs/reference/protocol.md. For each attempt of a
 * method, the Link starts a Run on its own thread. An Instance holds an actor and detects changes to its fields, which a Codec converts to
 * JSON. The Run of a workflow may have Branches, which take Turns in an order that each replay repeats.
 */
package pawl;
