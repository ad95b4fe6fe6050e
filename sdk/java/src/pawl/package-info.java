/**
 * Objects that survive crashes. Extend {@link pawl.Actor} or {@link pawl.Workflow}, host the class with {@link pawl.Pawl#serve}, call it
 * through a {@link pawl.Ref}, and test it with an {@link pawl.Exploration}.
 *
 * <p>Inside, a Link speaks docs/reference/protocol.md with the engine over a Connection. It starts a Run on a thread for each
 * attempt of a method. An Instance holds an actor and finds the changes of its fields, which a Codec converts. The Run of a
 * workflow may have Branches, which take Turns in an order that each replay repeats.
 */
package pawl;
