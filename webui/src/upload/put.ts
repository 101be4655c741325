// One file on its way to the node.
import { ApiError, errorOf, locked } from '../api/http'

/// The browser does not say which end it was: whether the file can still be read tells.
async function whyNot(file: File): Promise<ApiError> {
  const readable = await file.slice(0, 1).arrayBuffer().then(() => true, () => false)
  return readable
    ? new ApiError(0, 'unreachable', `${file.name} could not be uploaded because the node is unreachable.`)
    : new ApiError(0, 'io', `${file.name} could not be uploaded because it changed or is unreadable.`)
}

/// PUT with progress: only XMLHttpRequest tells how much has gone out.
export async function put(url: string, file: File, abort: AbortSignal, progress: (sent: number) => void): Promise<void> {
  abort.throwIfAborted()
  const request = new XMLHttpRequest()
  const stop = () => request.abort()
  abort.addEventListener('abort', stop)
  try {
    await new Promise<void>((ok, no) => {
      request.open('PUT', url)
      request.setRequestHeader('Content-Type', 'application/octet-stream')
      request.upload.onprogress = (e) => progress(e.loaded)
      request.onload = async () => {
        if (request.status >= 200 && request.status < 300) return ok()
        if (request.status === 401) locked.value = true
        no(await errorOf(new Response(request.responseText, { status: request.status })))
      }
      request.onerror = async () => no(await whyNot(file))
      request.onabort = () => no(abort.reason)
      request.send(file)
    })
  } finally {
    abort.removeEventListener('abort', stop) // it would keep the request for as long as the whole upload
  }
}
