// The addresses of an instance: what is on them, who pays for its deals.
import { useEffect, useRef, useState } from 'preact/hooks'
import { at, type FfsWallet, type Instance } from '../../api/ffs'
import { ApiError, asError, getNow, newKey, send, wordsOf } from '../../api/http'
import type { Page } from '../../api/types'
import { useReturn } from '../../live/again'
import { generation, onTransaction } from '../../live/feed'
import { tenant } from '../../live/node'
import { throttle } from '../../live/throttle'
import { Answer } from '../../parts/answer'
import { ask, closeDialog, Dialog } from '../../parts/dialog'
import { Menu, type Choice } from '../../parts/menu'
import { useSubmit } from '../../parts/submit'
import { Cid } from '../../parts/text'
import { copy, say } from '../../parts/toast'
import { Empty, Trouble, Waiting } from '../../parts/trouble'
import { dataCap, fil, held, parseFil, plural } from '../../words/amounts'
import { shortCid } from '../../words/names'

function sum(wallets: FfsWallet[]): string | null {
  return wallets.some((w) => w.balance === null) ? null : String(wallets.reduce((n, w) => n + BigInt(w.balance || '0'), 0n))
}

function NewAddress({ of }: { of: Instance }) {
  const [name, setName] = useState('')
  const [error, setError] = useState('')
  const { busy, submit } = useSubmit(async () => {
    try {
      await send('POST', at(of.id, 'wallets'), { name })
      closeDialog()
      say(`The address ${name} was created.`)
    } catch (problem) {
      setError(problem instanceof ApiError ? problem.message : String(problem))
    }
  })
  return (
    <Dialog title="New address">
      <form onSubmit={submit}>
        <p>The node generates and stores the key. The first address of an instance pays for its deals until you choose another default.</p>
        <label>
          Name
          <input type="text" required value={name} maxLength={100} aria-invalid={!!error} onInput={(e) => (setName(e.currentTarget.value), setError(''))} />
        </label>
        {error && <p class="problem" role="alert">{error}</p>}
        <footer><button type="submit" class="primary" disabled={busy || !name.trim()}>Create</button></footer>
      </form>
    </Dialog>
  )
}

/// Money from an address, or from the node to it. `to` is asked for unless it is known.
function Transfer({ of, wallet, fund }: { of: Instance; wallet: FfsWallet; fund: boolean }) {
  const [to, setTo] = useState('')
  const [amount, setAmount] = useState('')
  const [errors, setErrors] = useState<{ to?: string; amount?: string; rest?: string }>({})
  const atto = parseFil(amount)
  // Tried again after an answer that got lost, the same order is still one.
  const order = useRef({ words: '', key: '' })
  const { busy, submit } = useSubmit(async () => {
    if (!atto || atto === '0') return setErrors({ amount: 'Enter an amount greater than 0, such as 0.5 FIL or 20 nanoFIL.' })
    try {
      const body = { ...(fund ? {} : { to: to.trim() }), amount: `${atto} attoFIL` }
      const words = JSON.stringify(body)
      if (words !== order.current.words) order.current = { words, key: newKey() }
      const { message } = await send<{ message: string }>('POST', at(of.id, 'wallets', wallet.addr, fund ? 'fund' : 'send'), body, order.current.key)
      closeDialog()
      say(`Sending ${fil(atto)} in message ${shortCid(message)}.`)
    } catch (problem) {
      if (!(problem instanceof ApiError)) return setErrors({ rest: String(problem) })
      const words = wordsOf(problem)
      setErrors(problem.value === to.trim() && !fund ? { to: words } : { rest: words })
    }
  })
  return (
    <Dialog title={fund ? `Fund ${wallet.name}` : `Send from ${wallet.name}`}>
      <form onSubmit={submit} noValidate>
        <p class="quiet">{fund ? `Sends funds on chain from the node's default address to ${shortCid(wallet.addr, 10)}.` : `The balance is ${held(wallet.balance)}. Transfers cannot be undone.`}</p>
        {!fund && (
          <label>
            To
            <input type="text" required value={to} spellcheck={false} placeholder="f1…" aria-invalid={!!errors.to} onInput={(e) => (setTo(e.currentTarget.value), setErrors({}))} />
            {errors.to && <span class="no" role="alert">{errors.to}</span>}
          </label>
        )}
        <label>
          Amount
          <input type="text" required value={amount} inputMode="decimal" placeholder="0.5 FIL" aria-invalid={!!errors.amount} onInput={(e) => (setAmount(e.currentTarget.value), setErrors({}))} />
          {errors.amount ? <span class="no" role="alert">{errors.amount}</span> : <span class="quiet">{atto ? fil(atto) : 'The default unit is FIL.'}</span>}
        </label>
        {errors.rest && <p class="problem" role="alert">{errors.rest}</p>}
        <footer><button type="submit" class="primary" disabled={busy || !amount.trim() || (!fund && !to.trim())}>{fund ? 'Fund' : 'Send'}</button></footer>
      </form>
    </Dialog>
  )
}

function choices(of: Instance, w: FfsWallet): Choice[] {
  const choose = () =>
    send('POST', at(of.id, 'wallets', w.addr, 'default')).then(
      () => say(`${w.name} is now the default address.`),
      (e) => say((e as Error).message, true),
    )
  return [
    ...(tenant.value ? [] : [{ name: 'Fund from node wallet…', run: () => ask(<Transfer of={of} wallet={w} fund />) }]),
    { name: 'Send funds…', run: () => ask(<Transfer of={of} wallet={w} fund={false} />), not: w.balance === '0' ? 'The balance is zero.' : undefined },
    { name: 'Set as default', run: () => void choose(), not: w.default ? 'This is already the default address.' : undefined },
    { name: 'Copy address', run: () => void copy(w.addr) },
  ]
}

/// Balances move by messages on chain: asked for again when one was executed.
function useWallets(of: Instance): { wallets: FfsWallet[] | null; error: ApiError | null } {
  const [wallets, setWallets] = useState<FfsWallet[] | null>(null)
  const [error, setError] = useState<ApiError | null>(null)
  useEffect(() => {
    const load = throttle(2000, () => {
      getNow<Page<FfsWallet>>(at(of.id, 'wallets'))
        .then((p) => (setWallets(p.items), setError(null)))
        .catch((e) => setError(asError(e)))
    })
    load()
    return onTransaction((t) => t.events.some((e) => /^(wallet|message)\.|^instance\.changed$|^deal\.(published|active)$/.test(e.kind)) && load())
  }, [of.id, of.wallet, generation.value, useReturn(error)])
  return { wallets, error }
}

export function WalletsTab({ of }: { of: Instance }) {
  const { wallets, error } = useWallets(of)
  if (!wallets) return error ? <Trouble error={error} /> : <Waiting />
  const pays = wallets.find((w) => w.default)
  const untold = wallets.find((w) => w.problem)?.problem
  return (
    <>
      <Answer big={held(sum(wallets))} sentence={`in ${plural(wallets.length, 'address', 'addresses')}`} more={pays ? <>The address <b>{pays.name}</b> pays for deals.{pays.available !== null && ` Its available escrow is ${fil(pays.available)}.`}</> : "The node's default address pays for this instance's deals."}>
        <button type="button" class="primary" onClick={() => ask(<NewAddress of={of} />)}>New address</button>
      </Answer>
      {error && <p class="problem" role="alert">{error.message}</p>}
      {untold && <p class="quiet">Balances are unavailable. {untold.message}</p>}
      {wallets.length === 0 ? (
        <Empty title="This instance has no addresses.">Create and fund an address so that the instance pays for its own deals.</Empty>
      ) : (
        <table class="small stacks">
          <thead><tr><th>Name</th><th class="n-out">Address</th><th class="right">Balance</th><th class="right n-out">Escrow</th><th class="right n-out">Locked</th><th><span class="hidden">Actions</span></th></tr></thead>
          <tbody>
            {wallets.map((w) => (
              <tr key={w.addr}>
                <td class="first">{w.name} {w.default && <span class="good">Default</span>} <span class="quiet">{dataCap(w.datacap)}</span></td>
                <td data-label="Address"><Cid cid={w.addr} head={12} /></td>
                <td class="right" data-label="Balance">{held(w.balance)}</td>
                <td class="right" data-label="Escrow">{held(w.escrow)}</td>
                <td class="right" data-label="Locked">{held(w.locked)}</td>
                <td class="right acts"><Menu label={`Actions for ${w.name}`} choices={() => choices(of, w)} /></td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  )
}
