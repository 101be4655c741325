// A page is never finished at once: what is asked of it is asked again until it
// is so, and only then does a test fail.
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'

/// ms, and only a failure waits for so long: a busy machine is slow, not broken.
export const patience = Number(process.env.WEIR_UI_TIMEOUT_MS ?? 120_000)

/// The first answer that will do, or the last one.
export async function settled(ask, willDo) {
  const end = Date.now() + patience
  for (;;) {
    const found = await ask()
    if (willDo(found) || Date.now() > end) return found
    await new Promise((ok) => setTimeout(ok, 20))
  }
}

/// What is asked comes to be `wanted`.
export async function soon(ask, wanted, why) {
  assert.deepEqual(await settled(ask, (v) => isDeepStrictEqual(v, wanted)), wanted, why)
}
