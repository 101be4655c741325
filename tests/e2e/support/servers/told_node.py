"""A node that answers what it is told to, for commands that are asked about it."""
import contextlib
import http.server
import json
import subprocess
import threading

from support.harness import DEADLINE, WEIR, check

ID = "00000000-0000-4000-8000-000000000001"
CID = "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e"
CONTENT = {"id": ID, "cid": CID, "owner": "ann", "name": "a", "size": 11, "state": "stored", "copies": 6, "local": True,
           "bucket": "b", "deals": [], "pieces": [], "problem": {"code": "none", "message": ""}}
RESOLVED = {"kind": "content", "id": CID, "cid": CID, "name": "a", "path": ""}
# What every sync and download of a collection asks about its runs, by the verb and the last segment of the path.
RUN_ANSWERS = {("GET", "mount-points"): {"known": False}, ("GET", "check-deletion"): {}, ("GET", "runs"): {"items": []},
               ("POST", "runs"): {"number": 1}, ("POST", "end-run"): {}}


class Node:
    """Answers by `rules`: (verb, start of the path) -> a function of the request. Remembers what it was asked."""

    def __init__(self, rules):
        self.rules, self.asked, self.news = rules, [], threading.Condition()
        self.closed = threading.Event()
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def answer(self):
                path = self.path.removeprefix("/api/v1")
                with outer.news:
                    outer.asked.append((self.command, path))
                    outer.news.notify_all()
                for (verb, start), rule in outer.rules.items():
                    if verb == self.command and path.startswith(start):
                        return rule(self)
                if (usual := RUN_ANSWERS.get((self.command, path.partition("?")[0].rpartition("/")[2]))) is not None:
                    return self.say(200, usual)
                return self.say(404, {"code": "not-found", "detail": "There is no such thing."})

            do_GET = do_POST = do_DELETE = do_PUT = answer

            def say(self, status, body):
                self.rfile.read(int(self.headers.get("Content-Length") or 0))
                is_chunked = self.headers.get("Transfer-Encoding") == "chunked"
                while is_chunked:
                    size = int(self.rfile.readline(), 16)
                    self.rfile.read(size + len(b"\r\n"))
                    is_chunked = size > 0
                data = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        self.server.handle_error = lambda *_: None  # who was interrupted does not read on
        self.api = f"127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def wait_for(self, verb, start):
        with self.news:
            came = self.news.wait_for(lambda: any(v == verb and p.startswith(start) for v, p in self.asked), DEADLINE)
        check(came, f"nobody asked for {verb} {start}: {self.asked}")

    def hang(self, begin=b"", length=1000):
        """An answer that begins and does not end."""
        def rule(request):
            request.send_response(200)
            request.send_header("Content-Length", str(length))
            request.end_headers()
            request.wfile.write(begin)
            request.wfile.flush()
            self.closed.wait()
        return rule


def say(body, status=200):
    return lambda request: request.say(status, body)


@contextlib.contextmanager
def node_that(rules):
    node = Node(rules)
    try:
        yield node
    finally:
        node.closed.set()
        node.server.shutdown()


def command(node, *words, **how):
    return subprocess.Popen([WEIR, *map(str, words), "--api", node.api], text=True, stdin=subprocess.DEVNULL,
                            **{"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **how})
