// The pages of the menu, and the roles that can use each.
import { computed } from '@preact/signals'
import { locked } from '../api/http'
import { node } from '../live/node'
import { session } from '../live/session'

type Role = 'operator' | 'user' | 'tenant'
export interface Place { group: string; letter: string; path: string; name: string; roles: Role[] }

const everyone: Role[] = ['operator', 'user', 'tenant']
const operator: Role[] = ['operator']

const group = (title: string, ...pages: [letter: string, path: string, name: string, roles: Role[]][]): Place[] =>
  pages.map(([letter, path, name, roles]) => ({ group: title, letter, path, name, roles }))

const all = [
  ...group('Data', ['o', '/', 'Overview', everyone], ['v', '/activity', 'Activity', everyone], ['f', '/files', 'Files', everyone], ['t', '/datasets', 'Data sets', operator], ['i', '/ffs', 'FFS', ['operator', 'tenant']]),
  ...group('Storage', ['b', '/buckets', 'Buckets', everyone], ['p', '/pieces', 'Pieces', everyone], ['d', '/deals', 'Deals', everyone], ['r', '/providers', 'Providers', everyone]),
  ...group('Network', ['s', '/peers', 'Peers', operator], ['l', '/cluster', 'Cluster', operator]),
  ...group('Administration', ['j', '/jobs', 'Jobs', ['operator', 'user']], ['a', '/access', 'Access', ['operator', 'user']], ['e', '/events', 'Events', everyone], ['n', '/node', 'Node', operator]),
]

const role = computed((): Role | null => {
  const s = session.value
  return !s || locked.value ? null : s.admin ? 'operator' : s.instance ? 'tenant' : 'user'
})

const usable = computed(() => all.filter((place) => role.value && place.roles.includes(role.value)))

/** A plain user reaches the other pages by link. */
const userMenu = ['/', '/files', '/access']

/** A node that keeps its data in vaults alone has nothing to show there. */
const ofProviders = ['/deals', '/providers']

/** The menu. Empty until the caller is known. */
export const places = computed(() =>
  role.value === 'user' ? all.filter(({ path }) => userMenu.includes(path)).map((place) => ({ ...place, group: '' }))
    : usable.value.filter(({ path }) => !node.value?.needsVault || !ofProviders.includes(path)),
)

/** These are not in every menu, but a link to them works for everyone. */
const readable = ['/node', '/datasets']

/** Whether the node would refuse the requests of the page at `path`. */
export function isClosed(path: string): boolean {
  return all.some((place) => place.path === path) && !readable.includes(path) && !usable.value.some((place) => place.path === path)
}
