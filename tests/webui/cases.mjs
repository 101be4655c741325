// The `test` of node:test, without the cases that WEIR_SLOW_CASES names. Colons separate their titles.
import { test as register } from 'node:test'

const slow = `:${process.env.WEIR_SLOW_CASES ?? ''}:`

export function test(title, ...rest) {
  if (!slow.includes(`:${title}:`)) register(title, ...rest)
}
