import static pawl.Pawl.*;

import java.util.List;
import java.util.stream.IntStream;
import pawl.*;

/** The releases of a till for TestValuesThatCodeCannotRead; till.py and till.mjs have the same. */
public class Tills {
  public record Euros(int cents) {}

  public record Money(int cents, String currency) {}

  public record Amount(int amount) {}

  public abstract static class Till extends Actor {
    int opened;

    @Override
    protected void activate() { opened++; }
  }

  public abstract static class Summing extends Till {
    int sum;

    @ReadOnly
    public int show() { return sum; }
  }

  @Name("Till")
  public static class Euro extends Summing {
    Euros last;
    PawlMap<String, Integer> receipts;

    public int pay(Euros paid) {
      last = paid;
      receipts.put("last", paid.cents);
      return sum += paid.cents;
    }
  }

  @Name("Till")
  public static class AnyCurrency extends Summing {
    Money last;
    PawlMap<String, Integer> receipts;

    public int pay(Money paid) {
      last = paid;
      return sum += paid.currency == null ? paid.cents : 0;
    }
  }

  @Name("Till")
  public static class Noted extends Euro {
    String note = "none";

    public String swap(String next) {
      String before = note;
      note = next;
      return before;
    }
  }

  @Name("Till")
  public static class Converting extends Euro {
    int tenths;

    @Override
    protected void activate() {
      tenths += 10 * sum + 1;
      sum = 0;
    }
  }

  @Name("Till")
  public static class RenamedField extends Till {
    int total;
    Euros last;
    PawlMap<String, Integer> receipts;

    public int pay(Euros paid) { return total += paid.cents; }
  }

  @Name("Till")
  @Removed("sum")
  public static class RemovedField extends RenamedField {}

  @Name("Till")
  public static class RenamedMap extends Summing {
    Euros last;
    PawlMap<String, Integer> slips;

    public int pay(Euros paid) { return sum += paid.cents; }
  }

  @Name("Till")
  public static class RenamedMember extends Summing {
    Amount last;
    PawlMap<String, Integer> receipts;

    public int pay(Euros paid) { return sum += paid.cents; }
  }

  @Name("Till")
  public static class RenamedInput extends Summing {
    Euros last;
    PawlMap<String, Integer> receipts;

    public int pay(Amount paid) { return sum += paid.amount; }
  }

  @Name("Till")
  @Removed("last.currency")
  public static class RemovedCurrency extends Euro {}

  public static void main(String[] arguments) throws ClassNotFoundException {
    serve(Class.forName("Tills$" + arguments[0]).asSubclass(Actor.class));
    System.out.println("hosting");
    if (List.of(arguments).contains("yen")) {
      var euros = IntStream.range(0, 20).map(i -> ref(AnyCurrency.class, "" + i).call(AnyCurrency::pay, new Money(100, "JPY")));
      System.out.println("euros: " + euros.sum());
    }
    Pawl.await();
  }
}
