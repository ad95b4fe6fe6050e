package pawl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A field that is not empty and that its type lacks, with both forms of its object: see {@link UnknownMembers}. The findings are for the op unknown_field. */
record UnknownField(String name, Map<?, ?> recorded, Map<?, ?> known) {
  /** Returns a finding if a field of a recorded value may be that of a renamed field. */
  static Optional<Message> ofRead(Codec codec, Json recorded, Json known) {
    Object tree = codec.asDeclared(recorded).tree();
    var finding = in(tree, known.tree()).flatMap(unknown -> unknown.withOwnField(codec).stream()).findFirst();
    return finding.filter(found -> found.has("both") || !isRead(codec, tree, known));
  }

  /** Returns a finding if a write has added such a field to the next value. */
  static Optional<Message> ofWrite(Json kept, Json next) {
    if (kept.equals(next)) return Optional.empty();
    return in(kept.tree(), next.tree()).findFirst().map(unknown -> new Message().with("stored", unknown.name));
  }

  private Optional<Message> withOwnField(Codec codec) {
    var finding = new Message().with("stored", name);
    String former = codec.formerName(name);
    if (former != null && known.containsKey(former)) return Optional.of(finding.with("own", former).with("both", true));
    return known.keySet().stream().filter(field -> !recorded.containsKey(field)).findFirst().map(field -> finding.with("own", field));
  }

  private static Stream<UnknownField> in(Object recorded, Object known) {
    if (recorded instanceof List<?> all && known instanceof List<?> some) {
      return IntStream.range(0, Math.min(all.size(), some.size())).boxed().flatMap(i -> in(all.get(i), some.get(i)));
    }
    if (!(recorded instanceof Map<?, ?> all && known instanceof Map<?, ?> some)) return Stream.empty();
    return all.keySet().stream().flatMap(name -> {
      if (some.containsKey(name)) return in(all.get(name), some.get(name));
      return LostMembers.isEmpty(all.get(name)) ? Stream.empty() : Stream.of(new UnknownField((String) name, all, some));
    });
  }

  /** Reports whether Jackson reads such a field, as an alias. A first value that differs each time says nothing. */
  private static boolean isRead(Codec codec, Object recorded, Json known) {
    try {
      boolean isStable = codec.recode("", Json.of(recorded, true)).equals(known);
      return isStable && !codec.recode("", Json.of(withoutUnknown(recorded, known.tree()), true)).equals(known);
    } catch (PawlError needsMember) {
      return true;
    }
  }

  private static Object withoutUnknown(Object recorded, Object known) {
    if (recorded instanceof List<?> all && known instanceof List<?> some && all.size() == some.size()) {
      return IntStream.range(0, all.size()).mapToObj(i -> withoutUnknown(all.get(i), some.get(i))).toList();
    }
    if (!(recorded instanceof Map<?, ?> all && known instanceof Map<?, ?> some)) return recorded;
    var members = new LinkedHashMap<Object, Object>();
    all.forEach((name, member) -> {
      if (some.containsKey(name)) members.put(name, withoutUnknown(member, some.get(name)));
    });
    return members;
  }
}
