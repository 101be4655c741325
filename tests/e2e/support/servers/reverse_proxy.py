"""A stand-in for a reverse proxy, with the faults of real ones."""
import contextlib
import http.client
import http.server
import pathlib
import ssl
import subprocess
import urllib.parse
from collections.abc import Iterator

from support.harness import DEADLINE
from support.servers.stubs import serving


def make_certificate(folder: pathlib.Path, *names: str) -> tuple[pathlib.Path, pathlib.Path]:
    """Returns a self-signed certificate and its key. A name is IP:ADDRESS or DNS:NAME."""
    certificate, key = folder / "fullchain.pem", folder / "privkey.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                    "-addext", "subjectAltName=" + ",".join(names), "-out", certificate, "-keyout", key], check=True, capture_output=True)
    return certificate, key


def read_until_cut(response: http.client.HTTPResponse) -> bytes:
    """The bytes up to the end of the connection, which is all that a pipe passes on."""
    parts = []
    with contextlib.suppress(OSError, http.client.HTTPException):
        while part := response.read1(1 << 20):
            parts.append(part)
    return b"".join(parts)


class ReverseProxy(http.server.ThreadingHTTPServer):
    """Refuses bodies over `max_body`, as nginx does, and ends a cut response regularly, as Caddy 2.6 does."""

    def __init__(self, target: str) -> None:
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.target = urllib.parse.urlparse(target).netloc
        self.url = ""
        self.max_body = 1 << 40
        self.forwarded: list[tuple[str, str]] = []  # the path and the Host header
        self.refused = 0

    def handle_error(self, *_: object) -> None:
        """Clients may leave at any time."""


class Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: ReverseProxy

    def forward(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if len(body) > self.server.max_body:
            self.server.refused += 1
            self.answer(413, [("Content-Type", "text/html")], b"<h1>413</h1>")
            return
        self.server.forwarded.append((self.path, self.headers["Host"]))
        headers = {name: value for name, value in self.headers.items() if name.lower() not in ("host", "expect")}
        with contextlib.closing(http.client.HTTPConnection(self.server.target, timeout=DEADLINE)) as connection:
            connection.request(self.command, self.path, body or None, headers)
            response = connection.getresponse()
            self.answer(response.status, response.getheaders(), read_until_cut(response))

    def answer(self, status: int, headers: list[tuple[str, str]], body: bytes) -> None:
        self.send_response(status)
        for name, value in headers:
            if name.lower() not in ("content-length", "transfer-encoding", "connection", "date"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = do_POST = do_PATCH = do_DELETE = forward  # noqa: N815

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def reverse_proxy(target: str, tls: tuple[pathlib.Path, pathlib.Path] | None = None) -> Iterator[ReverseProxy]:
    server = ReverseProxy(target)
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*tls)
        server.socket = context.wrap_socket(server.socket, server_side=True)
    with serving(server) as address:
        server.url = f"{'https' if tls else 'http'}://{address}"
        yield server
