package bookings;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;

@Component
class Ledger {
  private final RestClient client;

  Ledger(@Value("${ledger}") String url) {
    client = RestClient.create(url);
  }

  void post(String path, String key) {
    client.post().uri("/" + path).header("Idempotency-Key", key).retrieve().toBodilessEntity();
  }
}
