"""A download that stays open until the test reads on."""
import contextlib
import http.client
import socket
import urllib.parse

from support.harness import DEADLINE, check


@contextlib.contextmanager
def slow_download(base, path):
    """Starts a download, and yields the function that finishes it."""
    url = urllib.parse.urlparse(base)
    connection = http.client.HTTPConnection(url.netloc, timeout=DEADLINE)
    connection.sock = socket.socket()
    connection.sock.settimeout(DEADLINE)
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
    connection.sock.connect((url.hostname, url.port))
    with contextlib.closing(connection):
        connection.request("GET", path)
        response = connection.getresponse()
        check(response.status == 200, f"{path}: {response.status}")
        first = response.read(1000)

        def finish():
            with contextlib.suppress(OSError, http.client.HTTPException):
                return first + response.read()
            return b""

        yield finish
