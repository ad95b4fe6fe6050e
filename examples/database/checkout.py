"""The checkout of examples/nextjs and examples/spring-data, with SQLAlchemy and the same tables."""

import os
from dataclasses import dataclass

import pawl
from sqlalchemy import create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, sessionmaker

pawl.default_policy(pawl.backoff(timeout="10s"))

engine = create_engine(os.environ["DATABASE_URL"].replace("postgres:", "postgresql+psycopg:", 1))


class Base(DeclarativeBase):
    pass


class Product(Base):
    __tablename__ = "product"
    name: Mapped[str] = mapped_column(primary_key=True)
    cents: Mapped[int]
    stock: Mapped[int]


class Account(Base):
    __tablename__ = "account"
    customer: Mapped[str] = mapped_column(primary_key=True)
    cents: Mapped[int]


class Purchase(Base):
    __tablename__ = "purchase"
    id: Mapped[str] = mapped_column(primary_key=True)
    customer: Mapped[str]
    product: Mapped[str]
    status: Mapped[str]


class Payment(Base):
    __tablename__ = "payment"
    purchase: Mapped[str] = mapped_column(primary_key=True)
    cents: Mapped[int]


@dataclass
class Wish:
    customer: str
    product: str


# snippet: orm-checkout
sessions = sessionmaker(engine)
db = pawl.Database(sessions)


@pawl.workflow
def checkout(wish: Wish) -> None:
    """Reserves a product, and charges for it or puts it back. The id of a run is that of its purchase."""
    id = pawl.workflow_id()

    def reserve(tx: Session) -> int:
        product = tx.get_one(Product, wish.product, with_for_update=True)
        product.stock -= 1
        return product.cents

    def charge(tx: Session) -> bool:
        account = tx.get_one(Account, wish.customer, with_for_update=True)
        if account.cents < cents:
            return False  # a result is committed, but an exception would be in doubt after a crash
        account.cents -= cents
        tx.get_one(Purchase, id).status = "paid"
        tx.add(Payment(purchase=id, cents=cents))
        return True

    def put_back(tx: Session) -> None:
        tx.get_one(Product, wish.product, with_for_update=True).stock += 1
        tx.get_one(Purchase, id).status = "declined"

    cents = db.transact("reserve", reserve)
    pawl.sleep("packing", "1s")
    if not db.transact("charge", charge):
        db.transact("put back", put_back)


# snippet: orm-outbox
def place(id: str, wish: Wish) -> None:
    with sessions.begin() as tx:
        tx.add(Purchase(id=id, customer=wish.customer, product=wish.product, status="placed"))
        pawl.outbox(tx, checkout.ref(id), wish)


# end of snippet
pawl.serve(checkout)
for id, customer in ("1", "ann"), ("2", "bob"):
    place(id, Wish(customer, "book"))
    pawl.start(checkout.ref(id), Wish(customer, "book")).result()  # finds the run, if a relay has started it
    with sessions() as session:
        print(f"{customer}: {session.get_one(Purchase, id).status}")
pawl.close()
engine.dispose()
