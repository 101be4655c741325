// What a scheduler is set up with, in words.
import type { Scheduler } from '../api/ffs'
import { node } from '../live/node'
import { bytes, fil, plural } from './amounts'
import { exactSpan } from './time'

/// `store` is the node's own; every other name is the operator's.
export function layerWords(name: string): string {
  return name === 'store' ? 'Local block store' : name
}

export function selectorWords(s: Scheduler): string {
  if (s.selector === 'fixed') return 'Fixed providers'
  return s.selector === 'reputation' ? 'Best reputation' : 'Lowest price'
}

export function everyWords(s: Scheduler): string {
  return s.repairEvery > 0 ? exactSpan(s.repairEvery * (node.value?.epochSeconds || 30)) : 'Disabled'
}

export function capWords(s: Scheduler): string {
  return s.maxPrice === '0' ? 'Set by each config' : fil(s.maxPrice)
}

export function rowsOf(s: Scheduler): [string, string][] {
  return [
    ['Hot layer', layerWords(s.hot)],
    ['Selector', selectorWords(s) + (s.miners.length ? `: ${s.miners.join(', ')}` : '')],
    ['Concurrency', plural(s.parallel, 'job')],
    ['Repair interval', everyWords(s)],
    ['Price cap', `${capWords(s)}${s.maxPrice === '0' ? '' : ' per GiB per epoch'}`],
    ['Min size', s.leastSize > 0 ? bytes(s.leastSize) : 'None'],
  ]
}
