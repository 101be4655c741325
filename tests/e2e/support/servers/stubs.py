"""Small servers on loopback: a gateway, a delegated router and a proxy with fixed replies."""
import contextlib
import http.server
import json
import socketserver
import threading
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator

from support.values import Json


@contextlib.contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[str]:
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    with server:
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def gateway(answers: dict[str, bytes]) -> Iterator[tuple[str, list[str]]]:
    """Serves `answers` by path and query. Yields its URL and the requests that it got."""
    asked: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            body = answers.get(self.path, b"")
            self.send_response(200 if self.path in answers else 404)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}", asked
        server.shutdown()


@contextlib.contextmanager
def router(answer: Callable[[str], list[Json]]) -> Iterator[tuple[str, list[str]]]:
    """A delegated router. Yields its URL and the paths that it was asked for."""
    asked: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps({"Peers" if "/peers/" in self.path else "Providers": answer(self.path)}).encode())

        def log_message(self, *_: object) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}", asked
        server.shutdown()


@contextlib.contextmanager
def proxy(target, replies):
    """Forwards JSON-RPC calls except those in `replies`. Its clock says 2001."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            call = json.loads(body)
            if reply := replies.get(call["method"].removeprefix("Filecoin.")):
                answer = json.dumps({"jsonrpc": "2.0", "id": call["id"], **reply}).encode()
            else:
                try:
                    answer = urllib.request.urlopen(target, body).read()
                except urllib.error.HTTPError as refusal:  # its body is a JSON-RPC error
                    answer = refusal.read()
            self.send_response(200)
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

        def date_time_string(self, _=None):
            return "Mon, 01 Jan 2001 00:00:00 GMT"

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/rpc/v1"
        server.shutdown()
