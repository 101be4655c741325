// One bar for all bytes, divided by replication health, with a figure for each part.
import type { Health, Summary } from '../api/types'
import { bytes, plural, share } from '../words/amounts'

export const healthParts: { key: keyof Health; name: string; title: string }[] = [
  { key: 'replicated', name: 'Fully replicated', title: 'All desired copies are active with independent providers, and none is failing its retrieval checks.' },
  { key: 'underReplicated', name: 'Under-replicated', title: 'Some desired copies are missing or at risk.' },
  { key: 'inProgress', name: 'In progress', title: 'The first copies are being made.' },
  { key: 'unprotected', name: 'Local only', title: 'The data is on this node, and no copies are being made or maintained.' },
  { key: 'lost', name: 'Lost', title: 'Neither this node nor any provider has a copy.' },
]

export function Safety({ summary: { health, contents } }: { summary: Summary }) {
  const filled = healthParts.filter((p) => health[p.key].count > 0)
  const listed = healthParts.filter((p) => p.key !== 'unprotected' || filled.includes(p))
  return (
    <div class="safety">
      <div class="bar" role="img" aria-label={filled.map((p) => `${p.name}: ${bytes(health[p.key].bytes)}`).join(', ')}>
        {filled.map((p) => (
          <span key={p.key} class={p.key} style={{ flexGrow: 1000 * Math.max(health[p.key].bytes / Math.max(1, contents.bytes), 0.004) }} title={p.title} />
        ))}
      </div>
      <ul>
        {listed.map((p) => (
          <li key={p.key} title={p.title} data-health={p.key} class={filled.includes(p) ? '' : 'quiet'}>
            <i class={`key ${p.key}`} aria-hidden="true" />
            {p.name} <b>{bytes(health[p.key].bytes)}</b>
            <span class="quiet line">{plural(health[p.key].count, 'content')}, {share(health[p.key].bytes, contents.bytes)}</span>
          </li>
        ))}
      </ul>
    </div>
  )
}
