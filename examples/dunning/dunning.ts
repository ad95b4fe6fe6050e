// Collects an invoice: four reminders, each with a late fee, until the bank's webhook reports a payment.

import { act, Expired, receive, workflow, type Duration } from 'pawl'
import { bank, mail } from './partners.js'

export interface Invoice {
  customer: string
  cents: number
  /** The time to pay, after the invoice and after each reminder. */
  term?: Duration
}

export const dunning = workflow('dunning', async ({ customer, cents, term = '14d' }: Invoice, invoice) => {
  await act('invoice', key => mail(key, { invoice, to: customer, subject: 'Invoice' }))
  for (let reminder = 0; reminder <= 4; reminder++) {
    if (reminder > 0) {
      await act('fee', key => bank(key, 'fees', { invoice, cents: 500 }))
      await act('remind', key => mail(key, { invoice, to: customer, subject: `Reminder ${reminder}` }))
    }
    try {
      const payment = await receive<string>('paid', { within: term })
      await act('book', key => bank(key, 'payments', { invoice, cents, payment }))
      return 'paid'
    } catch (e) {
      if (!(e instanceof Expired)) throw e
    }
  }
  await act('write off', key => bank(key, 'write-offs', { invoice, cents }))
  return 'written off'
})
