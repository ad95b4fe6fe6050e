package pawl;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import pawl.Instruction.Member;

/** Finds the calls that the function of a workflow can make outside of its actions, also through the application's helpers. */
final class WorkflowCode {
  /** The other interfaces of Pawl are for actions, or only name a method. */
  private static final Pattern RUNS_IN_WORKFLOW = Pattern.compile("pawl/(Pawl\\$(Block|Code)|Workflow\\$\\w+)");

  private final OwnClasses classes;
  private final Set<MethodBody> visited = new HashSet<>();
  private final Set<Instruction> calls = new LinkedHashSet<>();
  private final List<Instruction> lambdas = new ArrayList<>();
  private final Set<Class<?>> receivers = new LinkedHashSet<>(); // the classes of the workflow, of its services, and of the objects that it creates

  WorkflowCode(Hosted workflow, OwnClasses classes) {
    this.classes = classes;
    addServices(workflow.make("blank"));
    Method function = workflow.type.named(Workflow.METHOD).reflected();
    String descriptor = MethodType.methodType(function.getReturnType(), function.getParameterTypes()).descriptorString();
    classes.bodyOf(function.getDeclaringClass(), new Member("", function.getName(), descriptor)).ifPresent(this::visit);
    for (int known = -1; known < size(); ) {
      known = size();
      List.copyOf(calls).forEach(this::follow);
      calls.addAll(lambdas.stream().filter(this::runs).toList());
    }
  }

  /** They include the lambdas and method references that run. */
  Set<Instruction> calls() {
    return calls;
  }

  private int size() {
    return calls.size() + receivers.size();
  }

  private void addServices(Object object) {
    if (object == null || !classes.has(object.getClass()) || !receivers.add(object.getClass())) return;
    try {
      for (Class<?> c = object.getClass(); classes.has(c); c = c.getSuperclass()) {
        for (var field : c.getDeclaredFields()) if (field.trySetAccessible()) addServices(field.get(object));
      }
    } catch (IllegalAccessException | LinkageError ofOptionalLibrary) {
      // The calls of its services are followed by their declared types.
    }
  }

  private void visit(MethodBody body) {
    if (!visited.add(body)) return;
    for (Instruction instruction : body.instructions) {
      if (instruction.isCall()) calls.add(instruction);
      if (instruction.isLambda()) lambdas.add(instruction);
    }
  }

  private void follow(Instruction call) {
    Member called = call.member();
    Class<?> owner = classes.ownerOf(called);
    if (!classes.has(owner)) return;
    classes.bodyOf(owner, called).ifPresent(this::visit);
    if (called.name().equals("<init>")) receivers.add(owner);
    else if (!called.name().startsWith("lambda$")) receivers.stream().filter(owner::isAssignableFrom).forEach(c -> classes.bodyOf(c, called).ifPresent(this::visit));
  }

  /** A helper may pass a lambda on to an action. So a lambda counts only if a library takes it, or the workflow calls its interface. */
  private boolean runs(Instruction lambda) {
    String type = lambda.interfaceOfLambda();
    if (type.startsWith("pawl/")) return RUNS_IN_WORKFLOW.matcher(type).matches();
    var taker = lambda.following().filter(Instruction::isCall).map(Instruction::member).filter(m -> m.descriptor().contains("L" + type + ";")).findFirst();
    if (taker.isPresent() && !classes.has(classes.ownerOf(taker.get()))) return !taker.get().owner().startsWith("pawl/");
    return calls.stream().anyMatch(call -> call.member().owner().equals(type));
  }
}
