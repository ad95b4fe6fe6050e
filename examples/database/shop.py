"""Inserts an order exactly once, and deletes it if a later step fails."""

import os

import pawl
from psycopg import Connection
from psycopg_pool import ConnectionPool

pawl.default_policy(pawl.backoff(timeout="10s"))

# snippet: transact
pool = ConnectionPool(os.environ["DATABASE_URL"], open=True)
db = pawl.Database(pool)


class Declined(pawl.Failure):
    pass


class Order(pawl.Actor):
    def place(self, item: str) -> str:
        def insert(tx: Connection) -> None:
            tx.execute("INSERT INTO orders (id, item) VALUES (%s, %s)", [self.id, item])

        db.transact(self, "insert", insert, pawl.undo(self.remove))
        if item == "yacht":  # stands for a later step that fails
            raise Declined("the card is declined")
        return "placed"

    def remove(self) -> None:
        db.revert(self, "delete", lambda tx, _: tx.execute("DELETE FROM orders WHERE id = %s", [self.id]))

    # end of snippet
    def rows(self) -> int:
        with pool.connection() as connection:
            return connection.execute("SELECT FROM orders WHERE id = %s", [self.id]).rowcount


@pawl.workflow
def checkout(item: str) -> None: ...  # of another process


# snippet: outbox
def submit(id: str, item: str) -> None:
    with pool.connection() as tx:
        tx.execute("INSERT INTO orders (id, item) VALUES (%s, %s)", [id, item])
        pawl.outbox(tx, checkout.ref(id), item)


# end of snippet
pawl.serve(Order)
for number, item in ("1", "book"), ("2", "yacht"):
    try:
        outcome = Order.ref(number).place(item)
    except Declined as e:
        outcome = str(e)
    print(f"{item}: {outcome}, rows: {Order.ref(number).rows()}")
submit("3", "pen")
pawl.close()
pool.close()
