// Where to go, and at its foot whether what is shown is live.
import { useEffect } from 'preact/hooks'
import { at, locked } from '../api/http'
import { alerts, isNew, ofInstances } from '../live/alerts'
import { attentionCount } from '../live/conditions'
import { revision, status } from '../live/feed'
import { node } from '../live/node'
import { actions, helpOpen } from '../parts/keys'
import { scheme, turnScheme } from '../parts/theme'
import { showCurrent } from '../parts/strip'
import { route } from '../routes'
import { count, plural } from '../words/amounts'
import { choose } from '../upload/drop'
import { Account } from './account'
import { places } from './places'

matchMedia('(max-width: 720px)').addEventListener('change', () => showCurrent('.rail .groups'))

actions.t = turnScheme
actions.u = () => choose(false)

function isHere(path: string): boolean {
  const [place = '', , inside] = route.value.parts
  const isFiles = ['contents', 'collections', 'pins', 'dag'].includes(place) || (place === 'datasets' && inside === 'files')
  return path === (isFiles ? '/files' : '/' + place)
}

function needsAt(path: string): number {
  if (path === '/') return attentionCount.value
  return path === '/ffs' ? ofInstances(alerts.value).filter(isNew).length : 0
}

function Badge({ path }: { path: string }) {
  const needs = needsAt(path)
  if (needs === 0) return null
  return (
    <span class="badge" title={path === '/' ? `Needs attention: ${needs}` : plural(needs, 'unread alert')}>
      {needs > 99 ? '99+' : needs}
    </span>
  )
}

function Mark() {
  return (
    <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
      <path class="up" d="M1 11h15v16H1z" />
      <path class="wall" d="M16 27V9q.5-2 2.5-2 3 0 3.8 3l3.2 11.500Q27 27 31 27z" />
    </svg>
  )
}

function Live() {
  const state = status.value.state
  const words = locked.value ? 'Signed out' : at.value !== null ? 'History' : state === 'live' ? 'Live' : state === 'connecting' ? 'Connecting' : 'Offline'
  const info = node.value
  return (
    <p class={`state ${state}`}>
      {/* The state alone: revisions would be read out as they come. */}
      <span class="pulse" aria-hidden="true" /> <span role="status" aria-label={`Event stream: ${words}`}>{words}</span>
      {!locked.value && (
        <span class="quiet" title="Latest revision">
          {' '}r{count(at.value ?? revision.value)}
        </span>
      )}
      {info && info.epoch > 0 && !info.needsVault && (
        <span class="quiet epoch" title={`Finalized epoch: ${info.finalizedEpoch}`}>
          Epoch {count(info.epoch)}
        </span>
      )}
    </p>
  )
}

export function Rail() {
  const here = places.value.find(({ path }) => isHere(path))?.name ?? 'Weir'
  const badges = places.value.filter(({ path }) => needsAt(path) > 0).length
  useEffect(() => {
    document.title = here === 'Overview' ? 'Weir' : `${here} · Weir`
    showCurrent('.rail .groups')
  }, [route.value.text, badges])
  return (
    <nav class="rail" aria-label="Pages">
      <a class="brand" href="#/">
        <Mark />
        <b>Weir</b>{' '}
        {node.value && <span class="quiet">{node.value.network.replace(/^weir-/, '')}</span>}
      </a>
      <div class="groups">
        {[...new Set(places.value.map((place) => place.group))].map((group) => (
          <div key={group}>
            {group && <span class="group" aria-hidden="true">{group}</span>}
            <ul aria-label={group || undefined}>
              {places.value.filter((place) => place.group === group).map(({ letter, path, name }) => (
                <li key={path}>
                  <a href={'#' + path} aria-current={isHere(path) ? 'page' : undefined} title={`g ${letter}`}>
                    {name}
                    <Badge path={path} />
                  </a>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
      <p class="hidden" aria-live="polite">
        {here}
      </p>
      <Account />
      <div class="foot">
        <Live />
        <p class="row">
          <button type="button" class="text" onClick={turnScheme} aria-label={scheme.value === 'dark' ? 'Light theme' : 'Dark theme'}>
            {scheme.value === 'dark' ? 'Light' : 'Dark'}
          </button>
          <button type="button" class="text" onClick={() => (helpOpen.value = true)} aria-label="Shortcuts">
            Shortcuts <kbd aria-hidden="true">?</kbd>
          </button>
        </p>
      </div>
    </nav>
  )
}
