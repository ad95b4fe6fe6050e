package bookings;

import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import lombok.Builder;
import lombok.Value;
import org.junit.jupiter.api.Test;
import pawl.Actor;
import pawl.PawlError;

/** Payment.Bill follows the advice. */
class LombokTest {
  @Value
  @Builder
  static class Address {
    String street;
  }

  abstract static class Customer extends Actor {
    public abstract void move(Address to);
  }

  @Test
  void aValueWithABuilderGetsAdvice() {
    var error = assertThrows(PawlError.class, () -> ref(Customer.class, "a").target(Customer::move, Address.builder().street("Elm").build()));
    assertTrue(error.getMessage().contains("add @NoArgsConstructor(force = true) and @AllArgsConstructor"), error::getMessage);
  }
}
