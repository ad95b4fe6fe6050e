package pawl;

/**
 * The base class of actors. An actor is an object with an id, such as an account, whose fields survive crashes. Its public methods run one at
 * a time, so they need no locks. Pass the class to {@link Pawl#serve}, and call it through {@link Pawl#ref}.
 *
 * <pre>{@code
 * class Account extends Actor {
 *   int balance;
 *
 *   public int deposit(int cents) {
 *     return balance += cents;
 *   }
 * }
 * }</pre>
 *
 * <p>Pawl stores every field when a method succeeds, except static fields, transient fields and injected beans. A public method can have at
 * most one parameter: use a record for several values. A method that a crash interrupts runs again, so call other systems inside an action
 * ({@link Pawl#actOn}).
 *
 * <p>To call an actor that another process hosts, describe it with an abstract subclass.
 */
public abstract class Actor {
  /**
   * Creates the objects of actors and workflows. Pass a factory to {@link Pawl#serve} if your constructors take services, or to give a test
   * its fakes.
   */
  public interface Factory {
    /** Returns a new object of exactly this class. Pawl rejects a cached object or a proxy. */
    Actor make(Class<? extends Actor> type) throws Exception;

    /** Returns true if the initial value of a field is a service that this factory injected. Pawl does not store such a field. */
    default boolean isService(Object value) {
      return false;
    }

    /** The default factory, which calls the constructor without parameters. */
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

  /** Creates the object when Pawl loads the actor into memory. Do not create actors yourself: use {@link Pawl#ref}. */
  protected Actor() {}

  /** Returns the id of this actor, or of this run of a workflow. You can already call it in the constructor. */
  protected final String id() {
    return id;
  }

  /**
   * Override it to set up transient fields, such as a cache. Pawl calls it when it loads the actor into memory, as part of the first method.
   * It is not called on the copy that runs a {@link ReadOnly} method.
   */
  protected void activate() throws Exception {}

  /**
   * Override it to release what {@link #activate} opened. Pawl calls it when the actor leaves memory. It runs outside of any method, so
   * changes that it makes to fields are not stored.
   */
  protected void deactivate() throws Exception {}
}
