export async function register() {
  if (process.env.NEXT_RUNTIME === 'nodejs') {
    const [{ serve }, { booking }] = await Promise.all([import('pawl'), import('@bookings/flows')])
    await serve(booking)
  }
}
