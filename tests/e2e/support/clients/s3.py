"""A small S3 client that signs with SigV4, for the tests and benchmarks that cannot depend on an SDK."""
import datetime
import hashlib
import hmac
import http.client
import urllib.parse
from typing import NamedTuple
from xml.etree import ElementTree

from support.harness import DEADLINE, check

EMPTY_HASH = hashlib.sha256().hexdigest()


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def texts(self, path: str) -> list[str]:
        """The texts of the elements at a path such as "Contents/Key"."""
        elements = ElementTree.fromstring(self.body).findall("/".join("{*}" + name for name in path.split("/")))
        return [element.text or "" for element in elements]

    def expect(self, status: int, code: str | None = None) -> Response:
        check(self.status == status and (code is None or self.texts("Code") == [code]),
              f"expected {status} {code}, got {self.status} {self.body[:400]!r}")
        return self


class Signer:
    """The signatures of one request: its own, and then those of its chunks."""

    def __init__(self, secret: str, age: float = 0, time: str | None = None) -> None:
        # The node compares this with its own clock.
        self.time = time or (datetime.datetime.now(datetime.UTC) - datetime.timedelta(seconds=age)).strftime("%Y%m%dT%H%M%SZ")
        self.scope = f"{self.time[:8]}/us-east-1/s3/aws4_request"
        self.key = ("AWS4" + secret).encode()
        for step in self.scope.split("/"):
            self.key = hmac.digest(self.key, step.encode(), "sha256")
        self.previous = ""

    def sign(self, kind: str, data: bytes, *lines: str) -> str:
        text = "\n".join(["AWS4-HMAC-SHA256" + kind, self.time, self.scope, *lines, hashlib.sha256(data).hexdigest()])
        self.previous = hmac.digest(self.key, text.encode(), "sha256").hex()
        return self.previous

    def sign_request(self, method: str, path: str, query: dict[str, object], headers: dict[str, str], payload: str) -> str:
        names = sorted(headers)
        canonical = [method, path, query_text(query), *(f"{name}:{headers[name]}" for name in names), "", ";".join(names), payload]
        return self.sign("", "\n".join(canonical).encode())

    def chunked(self, chunks: list[bytes], trailer: str = "") -> bytes:
        body = b""
        for chunk in [*chunks, b""]:
            body += f"{len(chunk):x};chunk-signature={self.sign('-PAYLOAD', chunk, self.previous, EMPTY_HASH)}\r\n".encode()
            body += chunk + b"\r\n" if chunk else b""
        if trailer:
            signature = self.sign("-TRAILER", f"{trailer}\n".encode(), self.previous)
            body += f"{trailer}\r\nx-amz-trailer-signature:{signature}\r\n".encode()
        return body + b"\r\n"


def query_text(query: dict[str, object]) -> str:
    return urllib.parse.urlencode(sorted(query.items()), quote_via=urllib.parse.quote)


class S3:
    """One connection. Header names are in lower case. Requests are dated `age` seconds ago."""

    def __init__(self, url: str, access_key: str, secret: str, age: float = 0) -> None:
        self.age = age
        self.host, self.access_key, self.secret = urllib.parse.urlparse(url).netloc, access_key, secret
        connect = http.client.HTTPSConnection if url.startswith("https:") else http.client.HTTPConnection
        self.connection = connect(self.host, timeout=DEADLINE)

    def signed(self, signer: Signer, method: str, path: str, query: dict[str, object], headers: dict[str, str]) -> dict[str, str]:
        """`headers` has x-amz-content-sha256, and `path` is percent-encoded."""
        headers = {"host": self.host, "x-amz-date": signer.time, **headers}
        signature = signer.sign_request(method, path, query, headers, headers["x-amz-content-sha256"])
        return {**headers, "authorization": f"AWS4-HMAC-SHA256 Credential={self.access_key}/{signer.scope}, "
                                            f"SignedHeaders={';'.join(sorted(headers))}, Signature={signature}"}

    def send(self, method: str, target: str, body: bytes = b"", headers: dict[str, str] | None = None) -> Response:
        self.connection.request(method, target, body or None, headers or {})
        response = self.connection.getresponse()
        return Response(response.status, response.headers, response.read())

    def __call__(self, method: str, path: str, body: bytes = b"", headers: dict[str, str] | None = None,
                 **query: object) -> Response:
        path = urllib.parse.quote(path)
        query = {name.replace("_", "-"): value for name, value in query.items()}
        headers = {"x-amz-content-sha256": hashlib.sha256(body).hexdigest(), **(headers or {})}
        headers = self.signed(Signer(self.secret, self.age), method, path, query, headers)
        return self.send(method, f"{path}?{query_text(query)}", body, headers)

    def presign(self, method: str, path: str, expires: int = 600, age: float = 0) -> str:
        signer = Signer(self.secret, age)
        query: dict[str, object] = {
            "X-Amz-Algorithm": "AWS4-HMAC-SHA256", "X-Amz-Credential": f"{self.access_key}/{signer.scope}",
            "X-Amz-Date": signer.time, "X-Amz-Expires": expires, "X-Amz-SignedHeaders": "host"}
        query["X-Amz-Signature"] = signer.sign_request(method, path, query, {"host": self.host}, "UNSIGNED-PAYLOAD")
        return f"{path}?{query_text(query)}"
