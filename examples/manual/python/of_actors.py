"""The snippets of the other guides, which run on a real engine."""

import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime

import pawl
from of_run_log import follow_summary, summary
from of_workflows import trial
from stand_ins import complete, stream_model


# snippet: account
class Account(pawl.Actor):
    balance: int = 0

    def deposit(self, cents: int) -> int:
        self.balance += cents
        return self.balance


# snippet: chat
class Chat(pawl.Actor):
    messages: pawl.Log[str]

    def send(self, prompt: str) -> None:
        def reply(key: str) -> str:
            return stream_model(prompt, self.messages.preview)

        self.messages.append(pawl.act(self, "reply", reply, pawl.backoff(timeout="2m")))

    @pawl.read_only
    def count(self) -> int:
        return len(self.messages)


# snippet: index
class Ticket(pawl.Actor, indexes=["status"]):
    status: str = "new"

    def move(self, status: str) -> None:
        self.status = status


# snippet: compound-index
class Listing(pawl.Actor, indexes=[pawl.Index("seller", "ends", where={"status": "open"})]):
    seller: str = ""
    status: str = "draft"
    title: str = ""
    ends: datetime | None = None
    price: int = 0
    # end of snippet

    def open(self, days: int) -> None:
        self.seller, self.status, self.title = "ann", "open", self.id
        self.ends, self.price = datetime(2030, 1, days, tzinfo=UTC), 10 * days


# snippet: action-reads
@pawl.workflow
def chat_export(id: str) -> str:
    return pawl.act_on("export", transcript, id)


def transcript(id: str, key: str) -> str:
    chat = Chat.ref(id)
    count = chat.count()  # a read-only method
    return f"{count} messages: " + " ".join(message for _, message in pawl.read_log(chat.messages))


# snippet: label
@pawl.workflow
async def delivery(customer: str) -> str:
    pawl.set_label("customer", customer)
    return await pawl.act_on("ship", complete, customer)


# snippet: renamed-field
@dataclass
class Money:
    amount: int = 0


class Wallet(pawl.Actor, was={"money.amount": "cents"}):
    money: Money = Money()

    def add(self, n: int) -> int:
        self.money.amount += n
        return self.money.amount


# snippet: one-commit
class Meter(pawl.Actor, actions_only=True):
    total: int = 0

    def add(self, n: int) -> int:
        self.total += n
        return self.total


# snippet: hook
@contextmanager
def log_failures(op: pawl.Operation) -> Iterator[None]:
    try:
        yield
    except Exception as e:
        logging.getLogger(__name__).warning("%s of %s has failed: %s", op.name, op.actor, e)
        raise


# snippet: foreign
@pawl.workflow(name="delivery")
def shipping(customer: str) -> str: ...  # type: ignore[empty-body]  # another worker runs it


# end of snippet


def check_build() -> None:
    # snippet: check
    if findings := pawl.check(trial):  # in place of serve
        sys.exit("\n".join(findings))
    # end of snippet
    print("0 findings")


def main() -> None:
    print("# actors")
    # snippet: hook
    pawl.around(log_failures)
    # snippet: host
    pawl.serve(trial)
    # end of snippet
    pawl.serve(Account, Chat, Ticket, Listing, Meter, Wallet, chat_export, delivery, summary)
    # snippet: account
    # In a handler, a workflow or another actor:
    balance = Account.ref("ann").deposit(500)
    # end of snippet
    print(balance)
    print(Meter.ref("gas").add(3))
    print(Wallet.ref("ann").add(10))
    follow_chat()
    follow_summary()
    find_tickets()
    find_listings()
    print(chat_export.ref("1")("ann"))
    find_runs()
    erase_customer("ann")
    show_deliveries("ann")
    print(Account.ref("ann").deposit(1))
    # snippet: foreign
    label = pawl.start(shipping.ref("18"), "bo").result()
    # end of snippet
    print(label)
    print("# check")
    check_build()


def follow_chat() -> None:
    def show(update: pawl.Update[str]) -> bool:
        print(update.value)
        return False

    def show_count(count: int) -> bool:
        print(count)
        return False

    chat, cursor = Chat.ref("ann"), ""
    chat.send("hello")
    # snippet: follow
    for update in pawl.follow(chat.messages, cursor):
        if not show(update):
            break
    # snippet: watch
    for count in pawl.watch(chat.count):
        if not show_count(count):
            break
    # end of snippet


def find_tickets() -> None:
    Ticket.ref("t1").move("waiting")
    # snippet: find
    for found in pawl.find(Ticket, "status", "waiting"):
        print(found.id)
    counts = pawl.count(Ticket, "status")  # {"waiting": 1}
    # end of snippet
    print(counts["waiting"])


def find_listings() -> None:
    Listing.ref("vase").open(1)
    Listing.ref("lamp").open(3)
    # snippet: compound-find
    where = {"seller": "ann", "status": "open"}
    for found in pawl.find(Listing, "ends", pawl.Range(), where=where, descending=True, fields=["title", "price"]):
        print(found.fields["title"], found.fields["price"])
    # end of snippet


# snippet: my-runs
def show_deliveries(customer: str, cursor: str | None = None) -> str | None:
    page = delivery.page(labels={"customer": customer}, limit=20, cursor=cursor, values=True)
    for run in page.runs:
        print(run.id, run.status, run.input, run.result)
    return page.next  # None on the last page
    # end of snippet


# snippet: erase
def erase_customer(id: str) -> None:
    erased = pawl.erase(labels={"customer": id}, actors=[Account.ref(id)])
    print("erased runs:", len(erased.runs))


# end of snippet


def find_runs() -> None:
    pawl.start(delivery.ref("17"), "ann").result()
    show_deliveries("ann")
    # snippet: runs
    steps = delivery.steps("17")
    # end of snippet
    print(steps[0].name)
