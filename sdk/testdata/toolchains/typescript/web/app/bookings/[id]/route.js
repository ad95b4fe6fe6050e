import { booking } from '@bookings/flows'
import { start } from 'pawl'

export async function POST(request, { params }) {
  await start(booking.ref((await params).id), Number(request.nextUrl.searchParams.get('free')))
  return new Response(null, { status: 202 })
}
