// Advice from the node, which has its commands in backticks. Users' names and messages do not go through this.
import { Said } from '../../parts/text'

export function Prose({ text }: { text: string }) {
  return <>{text.split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : <Said key={i} text={part} />))}</>
}
