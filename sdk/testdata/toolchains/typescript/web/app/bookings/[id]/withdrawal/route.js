import { booking } from '@bookings/flows'
import { offer } from 'pawl'

export async function POST(_, { params }) {
  await offer(booking.ref((await params).id), 'withdrawal', true)
  return new Response(null, { status: 202 })
}
