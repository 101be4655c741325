// Server-sent events out of the body of an answer, one after the other.
export interface ServerEvent { kind: string; data: string }

function parse(block: string): ServerEvent {
  let kind = 'message'
  const data: string[] = []
  for (const line of block.split(/\r?\n/)) {
    if (line.startsWith('event:')) kind = line.slice(6).trim()
    else if (line.startsWith('data:')) data.push(line.slice(5).replace(/^ /, ''))
  }
  return { kind, data: data.join('\n') }
}

/// ms: the node says that it is there three times as often. A connection that a sleeping machine, a cut cable or a
/// proxy left behind looks open for ever.
const longestSilence = 45_000

/// Returns when the body ends; throws when nothing comes for too long.
export async function readEvents(body: ReadableStream<Uint8Array>, take: (event: ServerEvent) => void, patience = longestSilence): Promise<void> {
  const reader = body.getReader()
  const decoder = new TextDecoder()
  let rest = ''
  for (;;) {
    let silent = false
    const timer = setTimeout(() => ((silent = true), void reader.cancel()), patience)
    const { done, value } = await reader.read().finally(() => clearTimeout(timer))
    if (silent) throw new Error(`No data was received for ${patience / 1000} s.`)
    if (done) return
    rest += decoder.decode(value, { stream: true })
    const blocks = rest.split(/\r?\n\r?\n/)
    rest = blocks.pop() ?? ''
    for (const block of blocks) take(parse(block))
  }
}
