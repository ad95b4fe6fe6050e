package orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Purchase {
  @Id String id;
  String customer;
  String product;
  String status = "placed";

  protected Purchase() {}

  Purchase(String id, String customer, String product) {
    this.id = id;
    this.customer = customer;
    this.product = product;
  }
}
