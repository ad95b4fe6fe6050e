"""The wallets of TestMethodsCannotCreateMoney; wallet.mjs and Wallet.java have the same."""

import contextlib
import os
import time
import urllib.error
import urllib.request

import pawl

IS_FIXED = os.environ["PAWL_APP_VERSION"] == "fixed"
_direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Refused(pawl.Failure):
    pass


def post(path: str, key: str) -> None:
    request = urllib.request.Request(f"{os.environ['LEDGER']}/{path}", b"", {"Idempotency-Key": key})
    try:
        _direct.open(request).close()
    except urllib.error.HTTPError as e:
        raise Refused("refused") if e.code == 400 else pawl.Retry("unavailable", "10ms") from None


class Wallet(pawl.Actor):
    balance: int = 100
    greeting: str = ""
    notes: pawl.Map[str, str]

    def activate(self) -> None:
        if self.id.startswith("hook"):
            self.greeting = pawl.uuid()
            self.notes["greeting"] = self.greeting
            Shop.ref(self.id).price()

    def _post(self, what: str, *options: pawl.Declaration) -> None:
        pawl.act_on(self, what.partition("/")[0], post, f"{self.id}/{what}", *options)

    def _pause(self) -> None:
        self._post("pause", pawl.READ_STEP)

    def _debit(self, cents: int) -> None:
        if self.balance < cents:
            raise Refused("no funds")
        self.balance -= cents

    @pawl.read_only
    def peek(self) -> int:
        return self.balance

    def address(self) -> int:
        return self.balance

    def add(self, cents: int) -> int:
        self.balance += cents
        return self.balance

    def decline(self) -> None:
        raise Refused("no address")

    def busy(self) -> None:
        self._pause()

    def give(self, cents: int) -> None:
        self._debit(cents)
        Wallet.ref(f"{self.id}-payee").add(cents)
        self._post("mail")

    def donate(self, cents: int) -> None:
        self._debit(cents)
        pawl.start(Wallet.ref(f"{self.id}-payee").add, cents)
        if not IS_FIXED:
            raise Refused("too late")

    def pay_out(self) -> None:
        self._post(f"wire/{self.balance}")
        self.balance = 0

    def withdraw(self, fault: str) -> None:
        self._post("wire/30")
        if not IS_FIXED and fault == "bug":
            raise TypeError("a bug")
        self._debit(30)
        if not IS_FIXED:
            raise Refused("too late")

    def pay(self) -> None:
        price = Shop.ref(self.id).price()
        self._post(f"wire/{price}")
        self._pause()
        self._debit(price)

    def reserve(self) -> None:
        shop, cents = Shop.ref(self.id), 90 if IS_FIXED else 100
        pawl.once(None, shop.add, cents, pawl.undo(shop.add, -cents))
        self._pause()
        self._debit(cents)

    def buy(self, call_back: str) -> None:
        self._debit(30)
        Shop.ref(self.id).sell(call_back)
        self._pause()

    def transfer(self) -> int:
        self._debit(30)
        return pawl.tail(Wallet.ref(f"{self.id}-payee").add, 30)

    def stamp(self) -> bool:
        for name in ("first", "second"):
            values = f"{pawl.now()} {pawl.arrived()} {pawl.uuid()} {pawl.random()}"
            pawl.act_on(self, name, lambda given, key: post(given[0], key), [f"{self.id}/{name}", values])
            Shop.ref(self.id).add(1)
        self._pause()
        return pawl.now() > pawl.arrived()

    def spread(self) -> None:
        for cents in (3, 2, 1) if IS_FIXED else (1, 2, 3):
            Shop.ref(f"{self.id}-{cents}").add(1)
            Shop.ref(self.id).add(cents)
            Shop.ref(f"{self.id}-{cents}").price()
            if not IS_FIXED:
                self._pause()

    def log_in(self) -> None:
        Shop.ref(self.id).add(1)
        raise Refused("wrong password")

    def poll(self) -> int:
        if price := Shop.ref(self.id).price():
            return price
        self._post("polled", pawl.READ_STEP)
        raise pawl.Retry("no price", "10ms")

    def talk(self) -> str:
        def think(key: str) -> None:
            post(f"{self.id}/think", key)
            while not pawl.cancelled():
                time.sleep(0.01)
            raise InterruptedError

        self._post("wire/30")
        self._debit(30)
        try:
            pawl.act(self, "think", think)
        except pawl.PawlError as e:
            return e.code
        return "finished"


class Shop(pawl.Actor):
    cents: int = 0

    def price(self) -> int:
        return self.cents

    def add(self, cents: int) -> int:
        self.cents += cents
        return self.cents

    def sell(self, call_back: str) -> None:
        buyer = Wallet.ref(self.id)
        if call_back == "writes":
            buyer.add(1)
        elif call_back == "fails":
            with contextlib.suppress(Refused):
                buyer.decline()
        else:
            assert buyer.address() == 70, "the call back misses the debit"
        if call_back == "refuses":
            raise Refused("sold out")


pawl.serve(Wallet, Shop)
print("hosting", flush=True)
pawl.wait()
