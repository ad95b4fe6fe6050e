package bookings;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

@Entity
class Invoice {
  @Id @GeneratedValue(strategy = GenerationType.UUID) String id;
  @Column(unique = true) String number;
  boolean paid;
}
