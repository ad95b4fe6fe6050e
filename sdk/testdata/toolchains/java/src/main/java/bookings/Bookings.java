package bookings;

import static pawl.Pawl.ref;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
@RestController
public class Bookings {
  @PostMapping("/bookings/{id}")
  void book(@PathVariable String id, @RequestParam long free) {
    ref(Booking.class, id).start(Booking::run, free);
  }

  @PostMapping("/bookings/{id}/withdrawal")
  void withdraw(@PathVariable String id) {
    ref(Booking.class, id).offer("withdrawal", true, id);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Bookings.class, arguments);
  }
}
