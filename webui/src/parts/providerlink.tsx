// A link to a provider's page. The f410 address of a warm provider is shortened.
import { link } from '../routes'
import { withShort } from '../words/names'

export function ProviderLink({ id }: { id: string }) {
  const short = withShort(id)
  return <a href={link('providers', id)} title={short === id ? undefined : id}>{short}</a>
}
