import static pawl.Pawl.*;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pawl.*;

/**
 * The worker for depots in Java: the actors of depot.go and anomaly.go, between the same tail calls. System properties
 * have its name and the constants of world.go.
 */
public class Depots {
  static final String HOST = System.getProperty("host");
  static final List<String> PORTS = List.of(System.getProperty("ports").split(",")), SHIPS = List.of(System.getProperty("ships").split(","));
  static final int CONTAINERS = Integer.getInteger("containers"), CAPACITY = Integer.getInteger("capacity");
  static final int USUAL_LOAD = Integer.getInteger("usualLoad"), MAINTENANCE_DAYS = Integer.getInteger("maintenanceDays");
  static final Ref<AnomalyManager> ANOMALIES = ref(AnomalyManager.class, "main");

  enum Effect { maintained, replaced, spoiling, known } // in Go's spelling

  record Booking(String reference, Sailing sailing, int count, String order, String refused) {}
  record Lot(String order, String reference, String voyage, List<Integer> containers) {}
  record Repair(int container, int until) {}
  record Move(List<Integer> containers, int to, String voyage) {}
  record Stock(List<Integer> free, List<Lot> lots, List<Integer> failed, List<Repair> repairs, int came, int went, String host) {}

  record Sailing(int ship, String from, String to, int departs, int arrives) {
    Ref<Voyage> voyage() {
      return ref(Voyage.class, SHIPS.get(ship) + "-" + departs);
    }
  }

  record Cargo(Sailing sailing, List<Lot> lots, List<Integer> empty, List<Integer> failed) {
    Cargo { // Go encodes a slice that is nil as null
      if (lots == null) lots = List.of();
      if (empty == null) empty = List.of();
      if (failed == null) failed = List.of();
    }

    List<Integer> containers() {
      return Stream.concat(containersOf(lots).stream(), empty.stream()).toList();
    }
  }

  /** A worker in Go hosts this type. */
  abstract static class Voyage extends Actor {
    public abstract Booking confirm(Booking booking);
    public abstract void sail(Cargo cargo);
    public abstract Effect fail(int container);
  }

  abstract static class Hosted extends Actor {
    public String host() {
      return HOST;
    }
  }

  @Idle(seconds = 20)
  static class Depot extends Hosted {
    final List<Integer> free = new ArrayList<>();
    final List<Lot> lots = new ArrayList<>();
    final List<Integer> failed = new ArrayList<>(); // containers of lots for which there was no replacement
    final List<Repair> repairs = new ArrayList<>();
    int came, went, day;

    public Booking allocate(Booking b) {
      var voyage = b.sailing.voyage();
      if (free.size() < b.count) b = new Booking(b.reference, b.sailing, b.count, b.order, "the depot has too few containers");
      else lots.add(new Lot(b.order, b.reference, voyage.id(), take(b.count)));
      return voyage.tail(Voyage::confirm, b);
    }

    public void load(Sailing sailing) {
      var voyage = sailing.voyage();
      var booked = extract(lots, lot -> lot.voyage.equals(voyage.id()));
      var full = containersOf(booked);
      var cargo = new Cargo(sailing, booked, take(Math.min(USUAL_LOAD - full.size(), free.size() - CAPACITY)), extract(failed, full::contains));
      went += cargo.containers().size();
      ANOMALIES.tell(AnomalyManager::move, new Move(cargo.containers(), PORTS.size() + sailing.ship, voyage.id()));
      voyage.tail(Voyage::sail, cargo);
    }

    public void unload(Cargo cargo) {
      var containers = cargo.containers();
      came += containers.size();
      for (int container : containers) {
        if (cargo.failed.contains(container)) repairs.add(new Repair(container, cargo.sailing.arrives + MAINTENANCE_DAYS));
        else free.add(container);
      }
      ANOMALIES.tail(AnomalyManager::move, new Move(containers, PORTS.indexOf(id()), null));
    }

    public void dawn(int today) {
      day = today;
      for (var repair : extract(repairs, r -> r.until <= day)) free.add(repair.container);
    }

    public Effect fail(int container) {
      if (failed.contains(container) || repairs.stream().anyMatch(r -> r.container == container)) return Effect.known;
      var lot = lots.stream().filter(l -> l.containers.contains(container)).findAny();
      if (lot.isEmpty() && !free.contains(container)) return ANOMALIES.tail(AnomalyManager::fail, container); // it has just been loaded
      if (free.isEmpty()) {
        failed.add(container);
        return Effect.spoiling;
      }
      repairs.add(new Repair(container, day + MAINTENANCE_DAYS));
      if (free.removeIf(n -> n == container)) return Effect.maintained;
      Collections.replaceAll(lot.orElseThrow().containers, container, free.remove(0));
      return Effect.replaced;
    }

    public Stock stock() {
      return new Stock(free, lots, failed, repairs, came, went, HOST);
    }

    private List<Integer> take(int count) {
      return extract(free.subList(0, Math.max(count, 0)), n -> true);
    }
  }

  static class AnomalyManager extends Hosted {
    final byte[] at = new byte[CONTAINERS];
    final Map<Integer, String> voyages = new HashMap<>(); // by the place of a ship

    public void move(Move move) {
      for (int container : move.containers) at[container] = (byte) move.to;
      if (move.voyage != null) voyages.put(move.to, move.voyage);
    }

    public Effect fail(int container) {
      if (container < 0 || container >= at.length) throw new Failure("there is no container " + container);
      int place = at[container];
      if (voyages.containsKey(place)) return ref(Voyage.class, voyages.get(place)).tail(Voyage::fail, container);
      return ref(Depot.class, PORTS.get(place)).tail(Depot::fail, container);
    }

    public byte[] places() {
      return at;
    }
  }

  static List<Integer> containersOf(List<Lot> lots) {
    return lots.stream().flatMap(lot -> lot.containers.stream()).toList();
  }

  /** Removes the elements that match from a list, and returns them. */
  static <T> List<T> extract(List<T> list, Predicate<T> match) {
    var found = new ArrayList<>(list.stream().filter(match).toList());
    list.removeIf(match);
    return found;
  }

  public static void main(String[] arguments) {
    serve(Depot.class, AnomalyManager.class);
    System.out.println("shipping is ready");
    await();
  }
}
