package pawl;

import static pawl.Mismatch.expect;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Currency;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import pawl.Codec.Pair;

/** The codecs of values without parts. They have the same JSON as those of the package for Python. */
final class Scalars {
  private static final DateTimeFormatter YEAR_MONTH = DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);
  private static final Map<Class<?>, Pair> ALL = Map.ofEntries(
      Map.entry(Void.class, new Pair(value -> null, tree -> null)),
      Map.entry(Json.class, new Pair(value -> value, Json::of)),
      Map.entry(Boolean.class, new Pair(value -> value, tree -> expect(Boolean.class, tree))),
      Map.entry(Byte.class, number(BigDecimal::byteValueExact)),
      Map.entry(Short.class, number(BigDecimal::shortValueExact)),
      Map.entry(Integer.class, number(BigDecimal::intValueExact)),
      Map.entry(Long.class, number(BigDecimal::longValueExact)),
      Map.entry(Float.class, fraction(Number::floatValue)),
      Map.entry(Double.class, fraction(Number::doubleValue)),
      Map.entry(BigInteger.class, number(BigDecimal::toBigIntegerExact)),
      Map.entry(BigDecimal.class, new Pair(value -> decimal(value).toString(), tree -> decimal(tree instanceof String s ? parse(s) : tree))),
      Map.entry(Duration.class, new Pair(value -> seconds((Duration) value), Scalars::duration)),
      Map.entry(String.class, text(s -> s)),
      Map.entry(Character.class, text(s -> s.length() == 1 ? s.charAt(0) : expect(Character.class, s))),
      Map.entry(UUID.class, text(UUID::fromString)),
      Map.entry(URI.class, text(URI::create)),
      Map.entry(ZoneId.class, text(ZoneId::of)),
      Map.entry(Instant.class, text(Instant::parse)),
      Map.entry(LocalDate.class, text(LocalDate::parse)),
      Map.entry(LocalTime.class, text(LocalTime::parse)),
      Map.entry(LocalDateTime.class, text(LocalDateTime::parse)),
      Map.entry(OffsetDateTime.class, text(value -> ((OffsetDateTime) value).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME), OffsetDateTime::parse)),
      Map.entry(ZonedDateTime.class, new Pair(value -> zoned((ZonedDateTime) value), Scalars::readZoned)),
      Map.entry(OffsetTime.class, text(OffsetTime::parse)),
      Map.entry(ZoneOffset.class, text(ZoneOffset::of)),
      Map.entry(Year.class, new Pair(value -> ((Year) value).getValue(), tree -> Year.of(decimal(tree).intValueExact()))),
      Map.entry(YearMonth.class, text(value -> ((YearMonth) value).format(YEAR_MONTH), YearMonth::parse)),
      Map.entry(MonthDay.class, text(MonthDay::parse)),
      Map.entry(Period.class, text(Period::parse)),
      Map.entry(Currency.class, text(Currency::getInstance)),
      Map.entry(Locale.class, text(value -> languageTag((Locale) value), Locale::forLanguageTag)),
      Map.entry(byte[].class, text(value -> Base64.getEncoder().encodeToString((byte[]) value), Base64.getDecoder()::decode)));

  private Scalars() {}

  static Optional<Pair> of(Class<?> type) {
    if (!type.isEnum()) return Optional.ofNullable(ALL.get(MethodType.methodType(type).wrap().returnType()));
    var constants = new LinkedHashMap<String, Object>();
    for (var constant : type.getEnumConstants()) constants.put(((Enum<?>) constant).name(), constant);
    return Optional.of(text(value -> ((Enum<?>) value).name(), name -> oneOf(constants, name)));
  }

  static <T> T oneOf(Map<String, T> choices, Object name) {
    if (!choices.containsKey(name)) throw Mismatch.of(name, "one of " + choices.keySet());
    return choices.get(name);
  }

  static BigDecimal seconds(Duration d) {
    var whole = BigDecimal.valueOf(d.getSeconds());
    return d.getNano() == 0 ? whole : whole.add(BigDecimal.valueOf(d.getNano(), 9));
  }

  static Duration duration(Object seconds) {
    var parts = decimal(seconds).divideAndRemainder(BigDecimal.ONE);
    return Duration.ofSeconds(parts[0].longValueExact(), parts[1].movePointRight(9).longValue());
  }

  static Number finite(Number n) {
    if (!Double.isFinite(n.doubleValue())) throw Mismatch.of(n, "a finite number");
    return n;
  }

  private static BigDecimal parse(String s) {
    if (s.length() > JsonReader.MAX_DIGITS) throw Mismatch.of(s, "a number of a usual size");
    return new BigDecimal(s);
  }

  private static BigDecimal decimal(Object tree) {
    if (expect(Number.class, tree) instanceof Long n) return BigDecimal.valueOf(n);
    var n = tree instanceof Double negativeZero ? BigDecimal.valueOf(negativeZero) : (BigDecimal) tree;
    if (Math.max(n.precision(), Math.abs((long) n.scale())) > JsonReader.MAX_DIGITS / 2) throw Mismatch.of(n, "a number of a usual size");
    return n;
  }

  private static Pair number(Function<BigDecimal, Number> narrow) {
    return new Pair(value -> finite((Number) value), tree -> finite(narrow.apply(decimal(tree))));
  }

  private static Pair fraction(Function<Number, Number> narrow) {
    return new Pair(value -> finite((Number) value), tree -> finite(narrow.apply(expect(Number.class, tree))));
  }

  private static Object zoned(ZonedDateTime t) {
    int offset = t.getOffset().getTotalSeconds();
    String zone = t.getZone() instanceof ZoneOffset ? "" : t.getZone().getId();
    String text = (offset % 60 == 0 ? t : t.withZoneSameInstant(ZoneOffset.UTC)).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME); // RFC 3339 has no seconds there
    return zone.isEmpty() && offset % 60 == 0 ? text : new Marked(text, "t" + offset + " " + zone);
  }

  private static Object readZoned(Object tree) {
    var t = ZonedDateTime.parse(expect(String.class, Marked.plainOf(tree)));
    if (!(tree instanceof Marked m) || !m.note().startsWith("t")) return t;
    String[] parts = m.note().substring(1).split(" ", 2);
    return t.withZoneSameInstant(parts[1].isEmpty() ? ZoneOffset.ofTotalSeconds(Integer.parseInt(parts[0])) : ZoneId.of(parts[1]));
  }

  private static String languageTag(Locale locale) {
    if (!Locale.forLanguageTag(locale.toLanguageTag()).equals(locale)) throw Mismatch.of(locale, "a Locale with a language tag");
    return locale.toLanguageTag();
  }

  private static Pair text(Function<String, Object> parse) {
    return text(Object::toString, parse);
  }

  private static Pair text(Codec.Conversion format, Function<String, Object> parse) {
    return new Pair(format, tree -> parse.apply(expect(String.class, tree)));
  }
}
