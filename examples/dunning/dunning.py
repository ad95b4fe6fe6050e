"""Collects an invoice: four reminders, each with a late fee, until the bank's webhook reports a payment."""

from dataclasses import dataclass

from partners import bank, mail
from pawl import Expired, act_on, receive, workflow


@dataclass
class Invoice:
    customer: str
    cents: int
    term: str = "14d"  # the time to pay, after the invoice and after each reminder


@workflow
async def dunning(invoice: Invoice) -> str:
    await act_on("invoice", mail, invoice.customer, "Invoice")
    for reminder in range(5):
        if reminder > 0:
            await act_on("fee", bank, "fees", 500)
            await act_on("remind", mail, invoice.customer, f"Reminder {reminder}")
        try:
            payment = await receive("paid", str, within=invoice.term)
        except Expired:
            continue
        await act_on("book", bank, "payments", invoice.cents, payment)
        return "paid"
    await act_on("write off", bank, "write-offs", invoice.cents)
    return "written off"
