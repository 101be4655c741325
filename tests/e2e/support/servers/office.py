"""What stands between an office's machine and a server: a forward proxy, and a relay with TLS or short-lived connections."""
import contextlib
import re
import select
import socket
import socketserver
import ssl
import urllib.parse
from collections.abc import Iterator

from support.servers.stubs import serving

REQUEST_LINE = re.compile(rb"(GET|POST|PUT|PATCH|DELETE|CONNECT) (\S+) HTTP/1\.1\r\n")


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True


def pass_bytes(client: socket.socket, server: socket.socket, max_requests: int | None = None) -> None:
    """Closes the connection without a response when a request beyond `max_requests` arrives."""
    requests = 0
    while True:
        source = select.select([client, server], [], [])[0][0]
        data = source.recv(1 << 16)
        requests += source is client and bool(REQUEST_LINE.match(data))
        if not data or (max_requests is not None and requests > max_requests):
            return
        (server if source is client else client).sendall(data)


def endpoint_of(url: str) -> tuple[str, int]:
    parts = urllib.parse.urlparse(url)
    return parts.hostname, parts.port


@contextlib.contextmanager
def forward_proxy(routes: dict[str, str]) -> Iterator[tuple[str, list[str]]]:
    """Leads each HOST:PORT of `routes` to its URL, and refuses any other. Yields its URL and each connection's first request."""
    asked: list[str] = []

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError):
                head = self.request.recv(1 << 16)
                verb, target = (part.decode() for part in REQUEST_LINE.match(head).groups())
                host = target if verb == "CONNECT" else urllib.parse.urlparse(target).netloc
                asked.append(f"{verb} {host}")
                if host not in routes:
                    self.request.sendall(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
                    return
                with socket.create_connection(endpoint_of(routes[host])) as server:
                    if verb == "CONNECT":
                        self.request.sendall(b"HTTP/1.1 200 Connection established\r\n\r\n")
                    else:
                        server.sendall(head)
                    pass_bytes(self.request, server)

    with serving(Server(("127.0.0.1", 0), Handler)) as address:
        yield f"http://{address}", asked


@contextlib.contextmanager
def relay(url: str, tls: ssl.SSLContext | None = None, max_requests: int | None = None, host: str = "127.0.0.1") -> Iterator[str]:
    """Yields a URL that leads to `url`."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError), socket.create_connection(endpoint_of(url)) as server:
                pass_bytes(tls.wrap_socket(self.request, server_side=True) if tls else self.request, server, max_requests)

    server = Server((host, 0), Handler)
    with serving(server):
        yield f"{'https' if tls else 'http'}://{host}:{server.server_address[1]}"
