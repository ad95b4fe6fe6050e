// Collects an invoice: four reminders, each with a late fee, until the bank's webhook reports a payment.

import { actOn, Expired, receive, workflow, type Duration } from 'pawl'
import { bank, mail } from './partners.js'

export interface Invoice {
  customer: string
  cents: number
  /** The time to pay, after the invoice and after each reminder. */
  term?: Duration
}

export const dunning = workflow('dunning', async ({ customer, cents, term = '14d' }: Invoice, invoice) => {
  await actOn('invoice', mail, { invoice, to: customer, subject: 'Invoice' })
  for (let reminder = 0; reminder <= 4; reminder++) {
    if (reminder > 0) {
      await actOn('fee', bank, { book: 'fees', invoice, cents: 500 })
      await actOn('remind', mail, { invoice, to: customer, subject: `Reminder ${reminder}` })
    }
    try {
      const payment = await receive<string>('paid', { within: term })
      await actOn('book', bank, { book: 'payments', invoice, cents, payment })
      return 'paid'
    } catch (e) {
      if (!(e instanceof Expired)) throw e
    }
  }
  await actOn('write off', bank, { book: 'write-offs', invoice, cents })
  return 'written off'
})
