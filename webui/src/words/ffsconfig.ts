// The fields of a CidConfig: what each is called, what it means, and how its
// value is written and read in a form.
import type { CidConfig } from '../api/ffs'
import { exactFil, parseFil } from './amounts'
import { exactSpan, parseSpan } from './time'

export type Kind = 'flag' | 'count' | 'seconds' | 'epochs' | 'fil' | 'list' | 'address'

export interface Field {
  path: string
  label: string
  kind: Kind
  help?: string
  /// It means something only while this flag is set.
  needs?: string
}

export const hotFields: Field[] = [
  { path: 'hot.enabled', label: 'Enable hot storage', kind: 'flag', help: 'Keeps a copy on this node or in the configured hot layer.' },
  { path: 'hot.addTimeout', label: 'Fetch timeout', kind: 'seconds', needs: 'hot.enabled' },
  { path: 'hot.allowUnfreeze', label: 'Allow unfreeze', kind: 'flag', needs: 'hot.enabled', help: 'Retrieves the data from a provider if the hot layer does not have it.' },
  { path: 'hot.unfreezeMaxPrice', label: 'Max unfreeze price', kind: 'fil', needs: 'hot.allowUnfreeze', help: '0 allows free retrievals only.' },
  { path: 'repairable', label: 'Repair automatically', kind: 'flag', help: 'Checks the CID periodically and restores the desired state.' },
]

export const coldFields: Field[] = [
  { path: 'cold.enabled', label: 'Enable cold storage', kind: 'flag' },
  { path: 'cold.repFactor', label: 'Copies', kind: 'count', needs: 'cold.enabled', help: 'The number of active deals, each with a different provider.' },
  { path: 'cold.dealMinDuration', label: 'Deal duration', kind: 'epochs', needs: 'cold.enabled' },
  { path: 'cold.dealStartOffset', label: 'Start offset', kind: 'epochs', needs: 'cold.enabled' },
  { path: 'cold.dealTimeout', label: 'Deal timeout', kind: 'epochs', needs: 'cold.enabled', help: '0 waits until the start epoch of the deal.' },
  { path: 'cold.acceptTimeout', label: 'Accept timeout', kind: 'epochs', needs: 'cold.enabled', help: '0 disables this timeout.' },
  { path: 'cold.publishTimeout', label: 'Publish timeout', kind: 'epochs', needs: 'cold.enabled', help: '0 disables this timeout.' },
  { path: 'cold.sealTimeout', label: 'Sealing timeout', kind: 'epochs', needs: 'cold.enabled', help: '0 disables this timeout.' },
  { path: 'cold.renew', label: 'Renew deals', kind: 'flag', needs: 'cold.enabled', help: 'Makes a new deal from the hot copy before the current one expires.' },
  { path: 'cold.renewThreshold', label: 'Renew before expiry', kind: 'epochs', needs: 'cold.renew' },
  { path: 'cold.maxPrice', label: 'Max price', kind: 'fil', needs: 'cold.enabled', help: "Per GiB per epoch. 0 applies only the node's limit." },
  { path: 'cold.address', label: 'Wallet', kind: 'address', needs: 'cold.enabled' },
  { path: 'cold.verifiedDeal', label: 'Use DataCap', kind: 'flag', needs: 'cold.enabled', help: 'Refused from network version 29 on.' },
  { path: 'cold.fastRetrieval', label: 'Fast retrieval', kind: 'flag', needs: 'cold.enabled', help: 'Asks providers to keep an unsealed copy.' },
  { path: 'cold.sharePiece', label: 'Allow shared pieces', kind: 'flag', needs: 'cold.enabled', help: "Packs the data with other contents, under the node's deal terms." },
  { path: 'cold.trustedMiners', label: 'Preferred providers', kind: 'list', needs: 'cold.enabled', help: 'For example: f01000, f01003.' },
  { path: 'cold.excludedMiners', label: 'Excluded providers', kind: 'list', needs: 'cold.enabled' },
  { path: 'cold.countryCodes', label: 'Allowed countries', kind: 'list', needs: 'cold.enabled', help: 'For example: CH, DE. Leave empty to allow all countries.' },
]

export const allFields = [...hotFields, ...coldFields]

type Value = string | number | boolean | string[]
export type Draft = Record<string, string | boolean>

export function valueAt(config: CidConfig, path: string): Value {
  const [part, name] = path.split('.')
  const value = (config as unknown as Record<string, unknown>)[part]
  return (name ? (value as Record<string, unknown>)[name] : value) as Value
}

/// As a field of a form shows it.
export function shown(value: Value, kind: Kind, epochSeconds: number): string | boolean {
  switch (kind) {
    case 'flag': return Boolean(value)
    case 'fil': return exactFil(String(value))
    case 'seconds': return exactSpan(Number(value))
    case 'epochs': return exactSpan(Number(value) * epochSeconds)
    case 'list': return (value as string[]).join(', ')
    default: return String(value)
  }
}

export function draftOf(config: CidConfig, epochSeconds: number): Draft {
  return Object.fromEntries(allFields.map((f) => [f.path, shown(valueAt(config, f.path), f.kind, epochSeconds)]))
}

/// What stands in a field; an error in words when it cannot be read.
export function read(text: string | boolean, kind: Kind, epochSeconds: number): { value?: Value; error?: string } {
  if (typeof text === 'boolean') return { value: text }
  const words = text.trim()
  if (kind === 'address') return { value: words }
  if (kind === 'list') return { value: words.split(/[\s,]+/).filter(Boolean) }
  if (kind === 'count') return /^\d+$/.test(words) ? { value: Number(words) } : { error: 'Enter a whole number.' }
  if (kind === 'fil') {
    const atto = parseFil(words)
    return atto === null ? { error: 'Enter an amount such as 0.5 FIL or 20 nanoFIL.' } : { value: atto }
  }
  const seconds = parseSpan(words, epochSeconds)
  if (seconds === null) return { error: 'Enter a duration with a unit, such as 180 d, 72 h or 30 epochs.' }
  return { value: kind === 'seconds' ? Math.round(seconds) : Math.round(seconds / epochSeconds) }
}

/// The config that a form means, or what is wrong at which field.
export function configOf(draft: Draft, epochSeconds: number): { config: CidConfig; errors: Record<string, string> } {
  const config: Record<string, unknown> = { hot: {}, cold: {} }
  const errors: Record<string, string> = {}
  for (const f of allFields) {
    const { value, error } = read(draft[f.path], f.kind, epochSeconds)
    if (error) errors[f.path] = error
    const [part, name] = f.path.split('.')
    if (name) (config[part] as Record<string, unknown>)[name] = value
    else config[part] = value
  }
  return { config: config as unknown as CidConfig, errors }
}

/// "cold.repFactor=2", … as the option --set takes them, for what is not as in `preset`.
export function setFlags(config: CidConfig, preset: CidConfig): string[] {
  const text = (v: Value) => (typeof v === 'string' ? v : JSON.stringify(v))
  return allFields
    .map((f) => [f.path, text(valueAt(config, f.path)), text(valueAt(preset, f.path))])
    .filter(([, now, before]) => now !== before)
    .map(([path, now]) => `${path}=${now}`)
}
