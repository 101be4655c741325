"""A local receiver of webhooks."""
import base64
import hashlib
import hmac
import http.server
import json
import queue
import threading

from support.harness import DEADLINE


class Receiver:
    """Queues each request, and answers with `status` and `headers`."""

    def __init__(self):
        self.heard, self.status, self.headers = queue.Queue(), 200, {}
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                status = outer.status
                outer.heard.put((status, dict(self.headers), body))
                self.send_response(status)
                for name, value in {**outer.headers, "Content-Length": "0"}.items():
                    self.send_header(name, value)
                self.end_headers()

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}/hook"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def next(self):
        status, head, body = self.heard.get(timeout=DEADLINE)
        return status, {k.lower(): v for k, v in head.items()}, body

    def until(self, kind):
        """What was taken up to the first event of that kind."""
        events = []
        while True:
            status, head, body = self.next()
            if status == 200:
                events.append((head, json.loads(body), body))
                if events[-1][1]["type"] == kind:
                    return events


def is_signed(head, body, secret):
    key = base64.b64decode(secret.removeprefix("whsec_"))
    text = f"{head['webhook-id']}.{head['webhook-timestamp']}.".encode() + body
    made = "v1," + base64.b64encode(hmac.new(key, text, hashlib.sha256).digest()).decode()
    return hmac.compare_digest(made, head["webhook-signature"])
