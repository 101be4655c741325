// A question over the page, on the browser's own dialog: focus stays inside,
// Escape closes, the page behind cannot be reached meanwhile.
import { signal } from '@preact/signals'
import type { ComponentChildren, VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { route, type Route } from '../routes'

const open = signal<VNode | null>(null)

export function ask(dialog: VNode): void {
  open.value = dialog
}

export function closeDialog(): void {
  open.value = null
}

export function DialogRoom() {
  return open.value
}

export interface DialogProps {
  title: string
  children: ComponentChildren
  wide?: boolean
  /// What it shows is shown once: only a button of its own closes it.
  once?: boolean
}

const fields = 'input, select, textarea'

export function Dialog({ title, children, wide = false, once = false }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null)
  const typed = useRef(false)
  const pressed = useRef(false)
  useEffect(() => {
    const before = document.activeElement as HTMLElement | null
    element.current?.showModal()
    // The browser would take the button that closes it, and a space that is typed at once would press it.
    element.current?.querySelector<HTMLElement>(fields)?.focus()
    return () => before?.focus?.()
  }, [])
  // It is about the page that it was opened on.
  useEffect(() => {
    const path = ({ text }: Route) => text.split('?')[0]
    const here = path(route.peek())
    return route.subscribe((now) => void (!once && path(now) !== here && closeDialog()))
  }, [once])
  const beside = (e: Event) => e.target === element.current
  // A selection that is drawn out of a field ends beside the dialog, but did not begin there.
  const onClick = (e: Event) => beside(e) && pressed.current && !typed.current && !once && closeDialog()
  const keep = (e: Event) => once && e.preventDefault()
  return (
    <dialog
      ref={element}
      class={wide ? 'wide' : ''}
      aria-label={title}
      onClose={closeDialog}
      onCancel={keep}
      onKeyDown={(e) => e.key === 'Escape' && keep(e)}
      onInput={() => (typed.current = true)}
      onPointerDown={(e) => (pressed.current = beside(e))}
      onClick={onClick}
    >
      <div class="sheet">
        <header>
          <h2>{title}</h2>
          {!once && (
            <button type="button" class="text" aria-label="Close" onClick={closeDialog}>
              Close
            </button>
          )}
        </header>
        {children}
      </div>
    </dialog>
  )
}
