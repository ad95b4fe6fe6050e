import { DrizzleQueryError, eq } from 'drizzle-orm'
import { outbox } from 'pawl'
import { DatabaseError } from 'pg'
import { checkout } from '@/actors/checkout'
import { orm, purchases } from '@/db'

/** The checkout starts if, and only if, the purchase is committed. */
export async function PUT(request: Request, { params }: RouteContext<'/purchases/[id]'>) {
  const { id } = await params
  const query = new URL(request.url).searchParams
  const wish = { customer: query.get('customer') ?? '', product: query.get('product') ?? '' }
  try {
    // snippet: orm-outbox
    await orm.transaction(async tx => {
      await outbox(tx, checkout.ref(id), wish)
      await tx.insert(purchases).values({ id, ...wish, status: 'placed' })
    })
    // end of snippet
  } catch (e) {
    if (!(e instanceof DrizzleQueryError && e.cause instanceof DatabaseError && e.cause.constraint)) throw e
    return Response.json('the customer or the product is unknown, or the id is taken', { status: 409 })
  }
  return new Response(null, { status: 202 })
}

export async function GET(_: Request, { params }: RouteContext<'/purchases/[id]'>) {
  const [purchase] = await orm.select().from(purchases).where(eq(purchases.id, (await params).id))
  return new Response(purchase?.status, { status: purchase ? 200 : 404 })
}
