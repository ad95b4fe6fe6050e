package orders.bank;

import pawl.Failure;

public class Declined extends Failure {
  public Declined(String customer) {
    super("the account of " + customer + " has too little money");
  }
}
