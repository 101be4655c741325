"""One network namespace that stands in for a home network and the internet, and a home router with UPnP and NAT-PMP.

All addresses belong to the namespace, which has no link to the outside. Routes choose the source address of each
connection, so a server sees its peers at OUTSIDE, as it would behind NAT. Nothing listens there until the router maps a port.
"""
import contextlib
import http.server
import os
import re
import select
import socket
import socketserver
import struct
import subprocess
import sys
import threading
from collections.abc import Iterator

from support.harness import SKIPPED
from support.servers.stubs import serving

HOME, GATEWAY, OUTSIDE = "192.168.1.2", "192.168.1.1", "44.0.0.1"
SERVERS = ("45.1.0.1", "45.2.0.1", "45.3.0.1")
SERVICE = "urn:schemas-upnp-org:service:"
DESCRIPTION = "<?xml version='1.0'?><root><device><serviceList>" + "".join(
    f"<service><serviceType>{SERVICE}{name}:1</serviceType><controlURL>/control</controlURL><SCPDURL>/none</SCPDURL></service>"
    for name in ("WANCommonInterfaceConfig", "WANIPConnection")) + "</serviceList></device></root>"


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def enter() -> None:
    """Runs this script again in a new network namespace, and sets that up. Exits as skipped where that is not allowed."""
    unshare = ["unshare", "--map-root-user", "--net"]
    if os.environ.get("WEIR_INTERNET_PID") != str(os.getpid()):
        if subprocess.run([*unshare, "ip", "link", "add", "type", "veth"], capture_output=True, check=False).returncode != 0:
            print("skipped: this user cannot create network namespaces with veth devices")
            sys.exit(SKIPPED)
        os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], dict(os.environ, WEIR_INTERNET_PID=str(os.getpid())))
    ip("link add home type veth peer name nowhere")
    for link in ("lo", "home", "nowhere"):
        ip(f"link set {link} up")
    ip(f"address add {HOME}/24 dev home")
    ip(f"route add default via {GATEWAY}")
    # Local routes make these addresses usable without putting them on an interface, where a wildcard would find them.
    ip(f"route add local {OUTSIDE} dev lo")
    ip(f"route add local {GATEWAY} dev lo src {HOME}")
    for server in SERVERS:
        ip(f"route add local {server} dev lo src {OUTSIDE}")


class Forwarder(socketserver.ThreadingTCPServer):
    """A mapped TCP port."""
    daemon_threads = allow_reuse_address = True

    def __init__(self, port: int, target: tuple[str, int]) -> None:
        super().__init__((OUTSIDE, port), socketserver.BaseRequestHandler)
        self.target = target
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def finish_request(self, request: socket.socket, client_address: tuple[str, int]) -> None:
        with contextlib.suppress(OSError), socket.create_connection(self.target, source_address=(client_address[0], 0)) as inside:
            while True:
                for ready in select.select([request, inside], [], [])[0]:
                    if not (data := ready.recv(65536)):
                        return
                    (inside if ready is request else request).sendall(data)


class Router:
    """It never grants the inside port as the outside port, so a node must use what the router tells it."""

    def __init__(self) -> None:
        self.mappings: dict[int, Forwarder] = {}

    def map(self, port: int, target: tuple[str, int]) -> int:
        """Port 0 is any port. Returns the outside port."""
        if port not in self.mappings:
            added = Forwarder(port, target)
            port = added.server_address[1]
            self.mappings[port] = added
        return port

    def unmap(self, port: int) -> None:
        if removed := self.mappings.pop(port, None):
            removed.shutdown()
            removed.server_close()

    def answer_natpmp(self, request: bytes, client: str) -> bytes:
        if request[1] == 0:
            return struct.pack("!BBHI4s", 0, 128, 0, 1, socket.inet_aton(OUTSIDE))
        inside, _, lifetime = struct.unpack("!HHI", request[4:])
        port = next((port for port, known in self.mappings.items() if known.target == (client, inside)), 0)
        if lifetime == 0:
            self.unmap(port)
        else:
            port = self.map(port, (client, inside))
        return struct.pack("!BBHIHHI", 0, 128 + request[1], 0, 1, inside, port, min(lifetime, 2))

    def answer_upnp(self, action: str, given: dict[str, str]) -> tuple[int, str]:
        if action == "AddPortMapping":
            port, inside = int(given["NewExternalPort"]), int(given["NewInternalPort"])
            if port == inside or given["NewLeaseDuration"] != "0":  # a conflict, and a router that has no leases
                return 500, f"<errorCode>{718 if port == inside else 725}</errorCode>"
            self.map(port, (given["NewInternalClient"], inside))
        elif action == "DeletePortMapping":
            self.unmap(int(given["NewExternalPort"]))
        return 200, f"<NewConnectionStatus>Connected</NewConnectionStatus><NewExternalIPAddress>{OUTSIDE}</NewExternalIPAddress>"


@contextlib.contextmanager
def home_router(protocol: str) -> Iterator[Router]:
    """Answers "natpmp" or "upnp". The ports that these protocols fix are free in the namespace."""
    router = Router()

    class Datagrams(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            request, sender = self.request
            found = (f"HTTP/1.1 200 OK\r\nLOCATION: http://{GATEWAY}:{web.server_port}/description\r\nUSN: uuid:1\r\n"
                     "ST: urn:schemas-upnp-org:device:InternetGatewayDevice:1\r\n\r\n")
            answer = router.answer_natpmp(request, self.client_address[0]) if protocol == "natpmp" else found.encode()
            sender.sendto(answer, self.client_address)

    class Web(http.server.BaseHTTPRequestHandler):
        def reply(self, status: int, text: str) -> None:
            self.send_response(status)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

        def do_GET(self) -> None:
            self.reply(200, DESCRIPTION)

        def do_POST(self) -> None:
            given = dict(re.findall(r"<(New\w+)>([^<]*)<", self.rfile.read(int(self.headers["Content-Length"])).decode()))
            status, body = router.answer_upnp(self.headers["SOAPAction"].strip('"').rpartition("#")[2], given)
            self.reply(status, f"<s:Envelope><s:Body>{body}</s:Body></s:Envelope>")

        def log_message(self, *_: object) -> None:
            pass

    web = socketserver.TCPServer((GATEWAY, 0), Web)
    web.server_port = web.server_address[1]
    datagrams = socketserver.UDPServer((GATEWAY, 5351) if protocol == "natpmp" else ("239.255.255.250", 1900), Datagrams)
    datagrams.socket.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton("239.255.255.250") + socket.inet_aton(HOME))
    with serving(web), serving(datagrams):
        yield router
    for port in list(router.mappings):
        router.unmap(port)
