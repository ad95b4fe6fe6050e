package pawl;

/**
 * A publish-subscribe topic, which exists as soon as you use its name. Each subscribed actor receives every event exactly once, and all
 * subscribers see the same order. If you publish or subscribe in a method of an actor, that takes effect only if the method succeeds.
 */
public record Topic<E>(String name) {
  /** Sends an event to all actors that are subscribed to this topic. */
  public void publish(E event) {
    Context.change(message("publish").with("input", Codec.loose("the event", event)));
  }

  /** Subscribes an actor, so that Pawl calls the given method with each event of this topic. */
  public <A extends Actor> void subscribe(Ref<A> actor, Ref.Void1<A, E, ?> method) {
    subscribe(actor.target(method, null));
  }

  /** Subscribes a method that you named with {@link Ref#named}, as in Kotlin. Pass null as the input there, because the event is the input. */
  public void subscribe(Target<?, ?> method) {
    Context.change(message("subscribe").with(method.members));
  }

  /** Ends an actor's subscription to this topic. */
  public void unsubscribe(Ref<?> actor) {
    Context.change(message("unsubscribe").with("to", actor.to()));
  }

  private Message message(String op) {
    return Message.of(op).with("topic", name);
  }
}
