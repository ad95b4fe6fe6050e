package orders;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
class Product {
  @Id String name;
  int cents;
  int stock; // negative while purchases wait for a delivery
}
