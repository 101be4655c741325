// The keyboard of the whole dashboard. Lists bring their own arrows.
import { signal } from '@preact/signals'
import { at } from '../api/http'
import { go } from '../routes'
import { places } from '../shell/places'
import { copy, say } from './toast'

export const others: [keys: string, what: string][] = [
  ['/', 'Search'],
  ['↑ ↓', 'Move through a list (also Home, End, Page Up and Page Down)'],
  ['Enter', 'Open the selected row'],
  ['← →', 'Show the previous or next file in a preview'],
  ['c', 'Copy the CID of the selected row or of the page'],
  ['u', 'Add files'],
  ['t', 'Switch between light and dark themes'],
  ['Esc', 'Close a dialog, leave a field or return to the present'],
  ['?', 'Show keyboard shortcuts'],
]

export const helpOpen = signal(false)
/// What single letters do beyond going somewhere; filled by the shell.
export const actions: Record<string, () => void> = {}

const waitForLetter = 1500
let pendingUntil = 0

function inField(target: EventTarget | null): boolean {
  const e = target as HTMLElement | null
  return !!e?.closest?.('input, textarea, select, [contenteditable]')
}

function focusSearch(): void {
  const field = document.querySelector<HTMLInputElement>('[data-search]')
  field?.focus()
  field?.select()
}

function copyCid(): void {
  const active = document.activeElement as HTMLElement | null
  const row = active?.closest('.tr') ?? active
  const found = row?.matches('[data-cid]') ? row : row?.querySelector('[data-cid]')
  const cid = (found ?? document.querySelector('main [data-cid]'))?.getAttribute('data-cid')
  if (cid) void copy(cid)
  else say('This page has no CID to copy.')
}

/// Into the first row of the page's list, when an arrow is pressed outside of one.
function enterList(): boolean {
  const row = document.querySelector<HTMLElement>('main .grid .tr[tabindex="0"]')
  row?.focus()
  return !!row
}

function onKey(e: KeyboardEvent): void {
  if (e.ctrlKey || e.metaKey || e.altKey || document.querySelector('dialog[open]')) return
  if (inField(e.target)) {
    if (e.key === 'Escape') (e.target as HTMLElement).blur()
    return
  }
  if (performance.now() < pendingUntil) {
    pendingUntil = 0
    const place = places.value.find(({ letter }) => letter === e.key)
    if (place) {
      e.preventDefault()
      return go(place.path)
    }
  }
  if (e.key === 'g') pendingUntil = performance.now() + waitForLetter
  else if (e.key === '/') focusSearch()
  else if (e.key === '?') helpOpen.value = true
  else if (e.key === 'c') copyCid()
  else if (e.key === 'Escape' && at.peek() !== null) at.value = null
  else if (e.key in actions) actions[e.key]()
  else if (e.key !== 'ArrowDown' || (document.activeElement as HTMLElement)?.closest('.tr, [role=menu]') || !enterList()) return
  e.preventDefault()
}

export function listenToKeys(): void {
  addEventListener('keydown', onKey)
}
