"""Collects an invoice: four reminders, each with a late fee, until the bank's webhook reports a payment."""

from dataclasses import dataclass
from functools import partial

from partners import bank, mail
from pawl import Expired, act, receive, workflow


@dataclass
class Invoice:
    customer: str
    cents: int
    term: str = "14d"  # the time to pay, after the invoice and after each reminder


@workflow
async def dunning(invoice: Invoice) -> str:
    await act("invoice", partial(mail, to=invoice.customer, subject="Invoice"))
    for reminder in range(5):
        if reminder > 0:
            await act("fee", partial(bank, book="fees", cents=500))
            await act("remind", partial(mail, to=invoice.customer, subject=f"Reminder {reminder}"))
        try:
            payment = await receive("paid", str, within=invoice.term)
        except Expired:
            continue
        await act("book", partial(bank, book="payments", cents=invoice.cents, payment=payment))
        return "paid"
    await act("write off", partial(bank, book="write-offs", cents=invoice.cents))
    return "written off"
