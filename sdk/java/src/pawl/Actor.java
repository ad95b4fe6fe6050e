package pawl;

/**
 * The base of actors. Fields are durable state, except transient ones and injected beans. Public methods have at most one
 * parameter, and run one at a time. An abstract subclass describes a type that another process hosts.
 */
public abstract class Actor {
  /** Makes the objects of actors, for classes whose constructors have parameters. It must return a new one each time. */
  public interface Factory {
    Actor make(Class<? extends Actor> type) throws Exception;

    /** Reports whether the first value of a field is a service that this factory has injected. Such a field is not state. */
    default boolean isService(Object value) {
      return false;
    }

    /** Uses the constructor without parameters. */
    Factory PLAIN = type -> {
      for (var constructor : type.getDeclaredConstructors()) {
        if (constructor.getParameterCount() == 0 && constructor.trySetAccessible()) return (Actor) constructor.newInstance();
      }
      throw new PawlError("bad_method", type.getName() + " cannot be created: give it a constructor without parameters, and make it static if it is nested. "
          + "If its constructor needs services, pass a factory to serve");
    };
  }

  static final ThreadLocal<String> NEXT_ID = new ThreadLocal<>();

  private final transient String id = NEXT_ID.get();

  protected Actor() {}

  /** Returns the id of this actor, also in its constructor. */
  protected final String id() {
    return id;
  }

  /** Runs when the actor enters memory, as a part of its first method. The copy for a read-only method has no hooks. */
  protected void activate() throws Exception {}

  /** Runs when the actor leaves memory, outside of methods: its changes are not recorded. */
  protected void deactivate() throws Exception {}
}
