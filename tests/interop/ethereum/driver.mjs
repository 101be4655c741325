// Starts warm_driver and anvil, and ends them with this process.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'

function start(program, args) {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  process.on('exit', () => child.kill())
  return { child, lines: createInterface({ input: child.stdout })[Symbol.asyncIterator]() }
}

/** Returns a function that runs one operation of warm_driver.cpp. Integers of more than 15 digits come back as BigInt. */
export function startDriver(program, chainUrl) {
  const { child, lines } = start(program, [chainUrl])
  return async (op, args = {}) => {
    child.stdin.write(JSON.stringify({ op, ...args }, (_, v) => (typeof v === 'bigint' ? v.toString() : v)) + '\n')
    const { value, done } = await lines.next()
    if (done) throw new Error(`warm_driver ended during ${op}`)
    const marked = value.replace(/"(?:[^"\\]|\\.)*"|\d{16,}/g, (m) => (m[0] === '"' ? m : `{"integer":"${m}"}`))
    const reply = JSON.parse(marked, (_, v) => (v?.integer ? BigInt(v.integer) : v))
    if (reply?.error) throw new Error(reply.error)
    return reply
  }
}

/** Returns the URL of a new anvil on a free port. */
export async function startAnvil(program, args) {
  const { lines } = start(program, ['--port', '0', ...args])
  for (let line = await lines.next(); !line.done; line = await lines.next()) {
    const address = line.value.match(/Listening on (\S+)/)
    if (!address) continue
    ;(async () => { while (!(await lines.next()).done); })() // its log must not fill the pipe
    return `http://${address[1]}`
  }
  throw new Error('anvil did not start')
}
