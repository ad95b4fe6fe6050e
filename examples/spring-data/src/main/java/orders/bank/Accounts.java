package orders.bank;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** An ordinary service: a second call for one purchase would charge twice. */
@Service
public class Accounts {
  private final JdbcTemplate jdbc;

  Accounts(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  /** No other transaction changes the balance until the caller's has ended. */
  public int lockedBalance(String customer) {
    return jdbc.queryForObject("SELECT cents FROM account WHERE customer = ? FOR NO KEY UPDATE", Integer.class, customer);
  }

  @Transactional
  public void charge(String customer, String purchase, int cents) {
    jdbc.update("INSERT INTO payment VALUES (?, ?)", purchase, cents);
    if (jdbc.update("UPDATE account SET cents = cents - ? WHERE customer = ? AND cents >= ?", cents, customer, cents) == 0) throw new Declined(customer);
  }
}
