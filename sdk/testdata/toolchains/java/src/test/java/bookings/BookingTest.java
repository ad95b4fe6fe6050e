package bookings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.*;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;
import static pawl.Pawl.runs;

import java.time.Duration;
import org.junit.jupiter.api.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.web.client.RestClient;
import pawl.Exploration;

/** All tests book the same id. The nested classes go from one context to another and back, while both stay alive. */
@OnH2
@Timeout(300)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class BookingTest {
  static final long PATIENCE = 120_000; // milliseconds

  @MockitoBean Ledger ledger;
  @Autowired MockMvc mvc;
  @LocalServerPort int port;

  @Test
  void aLateWithdrawalCostsAFee() throws Exception {
    withdrawAfter(Duration.ofDays(2), "fees/waiting", mvc, ledger);
  }

  @Test
  void aRunGoesOnWhileTheTestWaitsForItsMock() {
    var web = RestClient.create("http://127.0.0.1:" + port);
    doThrow(new IllegalStateException("503")).doNothing().when(ledger).post(any(), any());
    web.post().uri("/bookings/waiting?free=0").retrieve().toBodilessEntity();
    verify(ledger, timeout(PATIENCE).times(2)).post(eq("charges/waiting"), any());
  }

  @Nested
  @Order(1)
  @TestPropertySource(properties = "pawl.engine=./data")
  class InAnotherContext {
    @Test
    void theRunUsesTheMocksOfThatContext(@Autowired MockMvc ownMvc, @Autowired Ledger ownLedger) throws Exception {
      withdrawAfter(Duration.ofHours(1), "refunds/waiting", ownMvc, ownLedger);
    }
  }

  @Nested
  @Order(2)
  class InTheFirstContextAgain {
    @Test
    void theRunUsesTheFirstMocks() throws Exception {
      withdrawAfter(Duration.ofHours(1), "refunds/waiting", mvc, ledger);
    }
  }

  static void withdrawAfter(Duration time, String entry, MockMvc mvc, Ledger ledger) throws Exception {
    mvc.perform(post("/bookings/waiting?free=" + Duration.ofDays(1).toMillis())).andExpect(status().isOk());
    Exploration.advance(time);
    mvc.perform(post("/bookings/waiting/withdrawal")).andExpect(status().isOk());
    Exploration.advance(Duration.ZERO);
    verify(ledger).post(eq("charges/waiting"), any());
    verify(ledger).post(eq(entry), any());
    verifyNoMoreInteractions(ledger);
    assertEquals(1, runs(Booking.class).list().size());
  }
}
