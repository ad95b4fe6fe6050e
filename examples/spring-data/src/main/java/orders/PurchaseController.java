package orders;

import static pawl.Pawl.ref;

import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.*;
import pawl.Database;
import pawl.Outbox;

@RestController
@RequestMapping("/purchases/{id}")
class PurchaseController {
  private final Database db;
  private final Purchases purchases;

  PurchaseController(Database db, Purchases purchases) {
    this.db = db;
    this.purchases = purchases;
  }

  // snippet: orm-outbox
  /** The checkout starts if, and only if, the purchase is committed. */
  @PutMapping
  @ResponseStatus(HttpStatus.ACCEPTED)
  @Transactional
  void place(@PathVariable String id, Checkout.Wish wish) {
    if (purchases.existsById(id)) return;
    purchases.save(new Purchase(id, wish.customer(), wish.product()));
    Outbox.tell(db, ref(Checkout.class, id).target(Checkout::run, wish));
  }
  // end of snippet

  @GetMapping
  ResponseEntity<String> status(@PathVariable String id) {
    return ResponseEntity.of(purchases.findById(id).map(purchase -> purchase.status));
  }

  @ExceptionHandler(DataIntegrityViolationException.class)
  ProblemDetail conflict() {
    return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, "the customer or the product is unknown, or the id is taken");
  }
}
