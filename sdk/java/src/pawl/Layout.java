package pawl;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The fields of a class of actors, and its description for the engine. The constructor throws a PawlError for a mistake. */
class Layout {
  /** A durable field that is neither a map nor a log. A setting is recorded only when a method changes it. */
  record Cell(Field field, String path, Codec codec, boolean setting) {
    String name() {
      return field.getName();
    }

    Object object(Actor actor) {
      return Unchecked.call(() -> field.get(actor));
    }

    Json get(Actor actor) {
      return codec.write(path, object(actor));
    }

    Json getUncompared(Actor actor) {
      return codec.writeUncompared(path, object(actor));
    }

    void set(Actor actor, Json value) {
      Unchecked.set(field, actor, codec.read(path, value));
    }
  }

  record MapCell(Field field, Codec key, Codec value) {}

  record LogCell(Field field, Codec entry) {}

  final ActorType type;
  final List<Cell> cells = new ArrayList<>();
  final List<MapCell> maps = new ArrayList<>();
  final List<LogCell> logs = new ArrayList<>();
  final List<Field> services; // they are injected, and no state
  final List<String> removed; // the names that the class lacks on purpose
  final Conversions conversions;
  final Message description;
  final List<Field> durable; // the fields of all cells, maps and logs

  Layout(Class<? extends Actor> of, Predicate<Field> leftOut) {
    type = ActorType.of(of);
    var fields = Shape.of(of).fields();
    services = fields.stream().filter(leftOut.or(Injection::isBean).or(f -> (type.isWorkflow || type.isUndoFunction) && Injection.isSetting(f))).toList();
    fields.removeAll(services);
    if (type.isWorkflow) checkWorkflow(fields);
    if (type.isUndoFunction && !fields.isEmpty()) {
      throw new PawlError("bad_method", "the undo function " + type.name + " has the field " + fields.get(0).getName() + ", but an undo function has no state. "
          + "If the field is a constant, make it static. If it is a service, make it transient");
    }
    fields.forEach(this::add);
    durable = fields;
    removed = Stream.<Class<?>>iterate(of, Objects::nonNull, Class::getSuperclass).map(c -> c.getAnnotation(Removed.class)).filter(Objects::nonNull)
        .flatMap(declared -> Stream.of(declared.value())).toList();
    conversions = new Conversions(this);
    description = describe(fields).with(conversions.described());
  }

  private void checkWorkflow(List<Field> state) {
    if (!state.isEmpty()) {
      throw new PawlError("bad_method", "the workflow " + type.name + " has the field " + state.get(0).getName() + ", but a workflow has no state, because it runs again "
          + "from the start after each long wait: use a local variable, or keep the data in an actor. "
          + "If the field is a constant, make it static. If it is a service, make it transient");
    }
    Method function = type.named(Workflow.METHOD).reflected();
    if (function.isAnnotationPresent(ReadOnly.class) || function.isAnnotationPresent(Was.class)) {
      throw new PawlError("bad_method", "the function of the workflow " + type.name + " cannot be read-only, and its name is not recorded: remove @ReadOnly and @Was");
    }
  }

  private void add(Field field) {
    String path = type.name + "." + field.getName();
    var shape = Shape.of(type.of).resolve(field.getGenericType());
    try {
      if (shape.raw() == PawlMap.class) maps.add(new MapCell(field, Codec.of(shape.argument(0), path), Codec.ofState(shape.argument(1), path)));
      else if (shape.raw() == PawlLog.class) logs.add(new LogCell(field, Codec.ofState(shape.argument(0), path)));
      else cells.add(new Cell(field, path, Codec.ofField(shape, path), Injection.isSetting(field)));
    } catch (FormerNames.Unusable e) {
      throw new PawlError("bad_payload", path + ": " + e.getMessage());
    } catch (PawlError e) {
      throw new PawlError(e.code(), e.getMessage() + ". If the field is not state, make it transient, so that Pawl does not store it");
    }
  }

  private Message describe(List<Field> fields) {
    var methods = type.methods.values().stream().map(ActorMethod::reflected).toList();
    var was = new Message();
    for (var f : fields) if (f.isAnnotationPresent(Was.class)) was.with(f.getName(), f.getAnnotation(Was.class).value());
    for (var m : methods) if (m.isAnnotationPresent(Was.class)) was.with(m.getName(), m.getAnnotation(Was.class).value());
    var limits = new Message();
    for (var m : methods) if (m.isAnnotationPresent(Limited.class)) limits.with(type.named(m.getName()).name(), limit(m).members);
    var policies = new Message();
    for (var m : methods) if (m.isAnnotationPresent(Retried.class)) policies.with(type.named(m.getName()).name(), policy(m).members);
    var idle = type.of.getAnnotation(Idle.class);
    var names = type.methods.values().stream().map(ActorMethod::name).toList();
    var described = new Message()
        .with("methods", names)
        .with("readonly", methods.stream().filter(m -> m.isAnnotationPresent(ReadOnly.class)).map(Method::getName).toList())
        .with("fields", fields.stream().filter(f -> f.getType() != PawlLog.class).map(Field::getName).toList())
        .with("logs", logs.isEmpty() ? null : logs.stream().map(log -> log.field().getName()).toList())
        .with("maps", type.isWorkflow || type.isUndoFunction ? null : maps.stream().map(map -> map.field().getName()).toList())
        .with("removed", removed.isEmpty() ? null : removed)
        .with("inputs", AnswerSchema.inputs(type))
        .with("was", was)
        .with("limits", limits.members().isEmpty() ? null : limits)
        .with("backoff", policies.members().isEmpty() ? null : policies)
        .with("indexes", Indexes.described(this, fields, null))
        .with("actions_only", type.of.isAnnotationPresent(ActionsOnly.class) ? Boolean.TRUE : null)
        .with("idle", idle == null ? null : idle.seconds())
        .with("former_steps", formerSteps())
        .with("suspend_after", type.isWorkflow ? Durations.ofSetting("PAWL_SUSPEND_AFTER", System.getenv("PAWL_SUSPEND_AFTER")) : null)
        .with("limit_runs", limitOnRuns())
        .with("keep", keep());
    if (type.isWorkflow) described.members().keySet().removeAll(List.of("readonly", "fields", "was")); // it has none of these
    return described;
  }

  /** Returns the former names of a workflow's steps by their present ones, or null. */
  private Message formerSteps() {
    var names = new Message();
    for (FormerStep step : type.of.getAnnotationsByType(FormerStep.class)) names.with(step.is(), step.was());
    return names.members().isEmpty() ? null : names;
  }

  /** Returns the time of the class's Keep, or null. */
  private Duration keep() {
    var keep = type.of.getAnnotation(Keep.class);
    if (keep == null) return null;
    var time = Duration.ofDays(keep.days()).plusSeconds(keep.seconds());
    if (type.isWorkflow && time.toSeconds() > 0) return time;
    throw new PawlError("bad_method", "@Keep of " + type.name + " is for a workflow, and needs a positive time, such as @Keep(days = 30)");
  }

  /** Returns the fields of the limit that the class's LimitRuns names, or null. */
  private Message limitOnRuns() {
    var named = type.of.getAnnotation(LimitRuns.class);
    return named == null ? null : constant(type.of, "@LimitRuns of " + type.name, named.value(), Limit.class).members;
  }

  /** Returns the value of the static field that an annotation names. */
  private static <T> T constant(Class<?> owner, String annotation, String name, Class<T> type) {
    for (var f : owner.getDeclaredFields()) {
      boolean named = f.getName().equals(name) && Modifier.isStatic(f.getModifiers()) && f.trySetAccessible();
      if (named && type.isInstance(Unchecked.call(() -> f.get(null)))) return type.cast(Unchecked.call(() -> f.get(null)));
    }
    throw new PawlError("bad_method", annotation + " needs the field static final " + type.getSimpleName() + " " + name + " in " + owner.getName()
        + ": the annotation names a constant that this class lacks. Declare that field and give it a value, or fix the name in the annotation");
  }

  private static Limit limit(Method m) {
    var limit = constant(m.getDeclaringClass(), "@Limited of " + m.getName(), m.getAnnotation(Limited.class).value(), Limit.class);
    if (limit.members.has("cost")) throw new PawlError("bad_method", "the limit of " + m.getName() + " has a cost, which only an action can have");
    return limit;
  }

  /** Returns the policy of a method, or null. */
  static Backoff policy(Method m) {
    if (!m.isAnnotationPresent(Retried.class)) return null;
    Backoff policy = constant(m.getDeclaringClass(), "@Retried of " + m.getName(), m.getAnnotation(Retried.class).value(), Backoff.class);
    if (policy.progressTimeout != null) throw new PawlError("bad_method", "only an action saves progress, so the policy of " + m.getName() + " cannot have a progressTimeout");
    return policy;
  }
}
