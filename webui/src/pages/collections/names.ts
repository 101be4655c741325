// How a command line names a collection.
import type { Collection } from '../../api/generated'
import { session } from '../../live/session'

/** A name means the caller's own collection, so that of another owner is named by its id. */
export const nameForCommand = (c: Collection) => (c.owner === session.peek()?.owner ? c.name : c.id)
