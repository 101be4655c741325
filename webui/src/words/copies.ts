// Shows the node's description of copies. The pages have no words of their own for a price or a removal.
import type { CopyDescription } from '../api/types'
import { count } from './amounts'

type Described = { copy?: CopyDescription }

/** The distinct sentences on what a removal does to the copies that have not ended. */
export function removalTexts(deals: Described[]): string[] {
  return [...new Set(deals.flatMap(({ copy }) => (copy && copy.state !== 'ended' ? [copy.removal] : [])))]
}

/** Those sentences, each with the number of its copies: of those that a removal leaves, or of those that it ends. */
export function copiesAfterRemoval(fate: 'kept' | 'lost', deals: Described[], vaultCopies: CopyDescription[] = []): string[] {
  const all = [...deals, ...vaultCopies.map((copy) => ({ copy }))]
    .filter(({ copy }) => copy && copy.state !== 'ended' && copy.outlastsRemoval === (fate === 'kept'))
  return removalTexts(all).map((removal) => {
    const n = all.filter(({ copy }) => copy!.removal === removal).length
    return `${count(n)} ${n === 1 ? 'copy' : 'copies'}. ${removal}`
  })
}
