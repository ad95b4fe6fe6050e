package manual;

import static pawl.Pawl.*;

import java.time.Duration;
import java.util.*;
import pawl.*;

// snippet: document
class Document extends Actor {
  String current = ""; // the name of an object
  List<String> reserved = new ArrayList<>(); // the uploads that may still be committed

  public String reserve() {
    String name = UUID.randomUUID().toString();
    reserved.add(name);
    ref(Document.class, id()).later(Duration.ofHours(2), Document::expire, name);
    return name;
  }

  public void commit(String name) {
    if (!reserved.remove(name)) throw new Failure("the upload has expired");
    if (!current.isEmpty()) ref(Discard.class, current).later(Duration.ofHours(2), Discard::run, current);
    current = name;
  }

  public void expire(String name) {
    if (reserved.remove(name)) ref(Discard.class, name).tell(Discard::run, name);
  }
}

class Discard extends Workflow {
  public void run(String name) {
    actOn("remove", Documents::removeObject, name);
  }
}
// end of snippet

/** Runs the snippet of the guide to large values. */
class Documents {
  static final Map<String, String> BUCKET = new HashMap<>();

  static void removeObject(String name, String key) {
    Partners.say("remove", BUCKET.remove(name));
  }

  static String upload(String content) {
    String name = ref(Document.class, "film").call(Document::reserve);
    BUCKET.put(name, content);
    return name;
  }

  static void main() {
    Manual.play("documents", () -> {
      var film = ref(Document.class, "film");
      film.call(Document::commit, upload("draft"));
      String last = upload("final");
      film.call(Document::commit, last);
      Exploration.advance(Duration.ofHours(3));
      upload("abandoned");
      Exploration.advance(Duration.ofHours(3));
      System.out.println(BUCKET.get(last));
    }, Document.class, Discard.class);
  }
}
