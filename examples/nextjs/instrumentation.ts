/** Next.js calls it once in each server, before the first request, and not during a build. */
export async function register() {
  if (process.env.NEXT_RUNTIME === 'nodejs') {
    const [{ serve }, { Show }, { checkout }] = await Promise.all([import('pawl'), import('@/actors/show'), import('@/actors/checkout')])
    await serve(Show, checkout)
  }
}
