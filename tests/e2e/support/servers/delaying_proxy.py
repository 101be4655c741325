"""A TCP proxy on loopback that makes a server seem far away."""
import contextlib
import queue
import socket
import socketserver
import threading
import time

from support.values import MIB


class Line:
    """Carries `rate` bytes a second, which its connections share evenly."""
    PACKET = 8192

    def __init__(self, rate: float) -> None:
        self.rate, self.free_at, self.lock = rate, 0.0, threading.Lock()

    def send(self, sink: socket.socket, data: bytes) -> None:
        for start in range(0, len(data), self.PACKET):
            packet = data[start:start + self.PACKET]
            with self.lock:
                due = self.free_at = max(self.free_at, time.monotonic()) + len(packet) / self.rate
            time.sleep(max(due - time.monotonic(), 0))
            sink.sendall(packet)


class DelayingProxy(socketserver.ThreadingTCPServer):
    """Holds the bytes of each direction for half of `round_trip` seconds. Only a `line` limits the rate."""
    daemon_threads = True
    line: Line | None = None

    def __init__(self, round_trip: float, target_port: int = 0) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.round_trip, self.target_port = round_trip, target_port
        self.address = f"/ip4/127.0.0.1/tcp/{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request: socket.socket, client_address: tuple[str, int]) -> None:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.target_port)) as target:
            threading.Thread(target=self.carry, args=(request, target), daemon=True).start()
            self.carry(target, request)

    def forward(self, data: bytes) -> bytes:
        """A subclass may count or change the bytes of either direction."""
        return data

    def carry(self, source: socket.socket, sink: socket.socket) -> None:
        held: queue.Queue[tuple[float, bytes]] = queue.Queue(maxsize=4096)

        def receive() -> None:
            with contextlib.suppress(OSError):
                while data := source.recv(MIB):
                    held.put((time.monotonic() + self.round_trip / 2, self.forward(data)))
            held.put((0, b""))

        threading.Thread(target=receive, daemon=True).start()
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while (due := held.get())[1]:
                time.sleep(max(due[0] - time.monotonic(), 0))
                if self.line:
                    self.line.send(sink, due[1])
                else:
                    sink.sendall(due[1])
            sink.shutdown(socket.SHUT_WR)
