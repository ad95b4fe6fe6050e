import static pawl.Pawl.*;

import java.util.List;
import pawl.*;

/** The continuations of the archive in continuations. heir.py and heir.mjs have the same. */
@Name("Desk")
public class Heir extends Actor {
  public String heard(Answer<String> news) {
    if (news.error() != null) return news.error().code();
    if (news.value().equals("again") && current().orElseThrow().attempt() == 1) throw new Retry("busy");
    return news.value();
  }

  public String plain(Answer<String> news) { return news.value(); }
  public String won(Result<String> first) { return first.name() + "=" + (first.error() == null ? first.value() : first.error().code()); }
  public String gathered(List<Result<String>> results) { return String.join(" ", results.stream().map(this::won).toList()); }

  public static void main(String[] arguments) {
    serve(Heir.class);
    System.out.println("hosting");
    await();
  }
}
