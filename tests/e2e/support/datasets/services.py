"""Stand-ins for the services around data sets, on loopback: any HTTP handler, S3 and DNS."""
import contextlib
import hashlib
import http.server
import json
import pathlib
import socket
import struct
import threading
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

from support.datasets.node import Node, fetch
from support.harness import DEADLINE, Api, Process, check

Answer = tuple[int, dict[str, str], bytes]
Handler = Callable[[str, str, dict[str, str], Any, bytes], Answer]


@contextlib.contextmanager
def serving(handle: Handler, read_body: Callable[[Any, int], bytes] = lambda stream, size: stream.read(size)) -> Iterator[str]:
    """Yields the URL. `handle` gets the method, the path, the query, the headers and the body."""
    class Requests(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def answer(self) -> None:
            url = urllib.parse.urlsplit(self.path)
            body = read_body(self.rfile, int(self.headers.get("Content-Length", 0)))
            query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
            status, headers, content = handle(self.command, urllib.parse.unquote(url.path), query, self.headers, body)
            self.send_response(status)
            for name, value in {**headers, "Content-Length": str(len(content))}.items():
                self.send_header(name, value)
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(content)

        do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = answer  # noqa: N815

        def log_message(self, *_: object) -> None:
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Requests) as server:
        server.handle_error = lambda *_: None  # a node that is killed drops its connections
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def ranged(data: bytes, headers: Any) -> Answer:
    etag = {"ETag": f'"{hashlib.md5(data).hexdigest()}"'}
    if not headers.get("Range"):
        return 200, etag, data
    first, _, last = headers["Range"].removeprefix("bytes=").partition("-")
    part = data[int(first):int(last) + 1 if last else None]
    return 206, {**etag, "Content-Range": f"bytes {first}-{int(first) + len(part) - 1}/{len(data)}"}, part


def folder_handler(folder: pathlib.Path) -> Handler:
    def handle(_method: str, path: str, _query: object, headers: Any, _body: bytes) -> Answer:
        file = folder / pathlib.PurePath(path).name
        return ranged(file.read_bytes(), headers) if file.is_file() else (404, {}, b"")
    return handle


def s3_listing(folders: list[str], objects: list[tuple[str, int, str]], token: str) -> Answer:
    """`objects` are key, size and ETag. `token` is empty on the last page."""
    quote = urllib.parse.quote_plus
    text = "".join(f"<CommonPrefixes><Prefix>{quote(name)}</Prefix></CommonPrefixes>" for name in folders)
    text += "".join(f"<Contents><Key>{quote(key)}</Key><LastModified>2024-01-02T03:04:05.000Z</LastModified>"
                    f"<ETag>&quot;{etag}&quot;</ETag><Size>{size}</Size></Contents>" for key, size, etag in objects)
    return 200, {}, (f"<ListBucketResult><EncodingType>url</EncodingType><IsTruncated>{str(bool(token)).lower()}"
                     f"</IsTruncated><NextContinuationToken>{token}</NextContinuationToken>{text}"
                     "</ListBucketResult>").encode()


def s3_handler(objects: dict[str, bytes]) -> Handler:
    """The anonymous bucket `bucket`, with pages of 50 keys."""
    def handle(method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        bucket, _, key = path[1:].partition("/")
        if bucket != "bucket":
            return 404, {}, b"<Error><Code>NoSuchBucket</Code></Error>"
        if method == "PUT":
            objects[key] = body
            return 200, {"ETag": f'"{hashlib.md5(body).hexdigest()}"'}, b""
        if key:
            return ranged(objects[key], headers) if key in objects else (404, {}, b"<Error><Code>NoSuchKey</Code></Error>")
        prefix, start = query["prefix"], int(query.get("continuation-token", 0))
        names = sorted({prefix + "".join(k[len(prefix):].partition("/")[:2]) for k in list(objects) if k.startswith(prefix)})
        page = names[start:start + 50]
        folders = [name for name in page if name.endswith("/") and name != prefix]
        return s3_listing(folders, [(name, len(objects[name]), hashlib.md5(objects[name]).hexdigest())
                                    for name in page if name not in folders], str(start + 50) if names[start + 50:] else "")
    return handle


@contextlib.contextmanager
def dns_server(text: str) -> Iterator[str]:
    """Answers every question with one TXT record. Yields IP:PORT."""
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind(("127.0.0.1", 0))

        def serve() -> None:
            with contextlib.suppress(OSError):
                while True:
                    question, sender = server.recvfrom(512)
                    end = question.index(b"\0", 12) + 5
                    server.sendto(question[:2] + struct.pack(">5H", 0x8180, 1, 1, 0, 0) + question[12:end]
                                  + struct.pack(">HHHIHB", 0xC00C, 16, 1, 60, len(text) + 1, len(text)) + text.encode(), sender)

        threading.Thread(target=serve, daemon=True).start()
        yield f"127.0.0.1:{server.getsockname()[1]}"


@contextlib.contextmanager
def standalone_devnet(folder: pathlib.Path, *options: str) -> Iterator[Process]:
    data = folder / "devnet"
    data.mkdir()
    devnet = Process("devnet", data, ["devnet", "--data", data, *options]).start()
    try:
        check(devnet.wait_ready(), f"the devnet ended: {devnet.tail()}")
        yield devnet
    finally:
        devnet.kill()


def config(folder: pathlib.Path, text: str, name: str = "weir.toml") -> tuple[str, pathlib.Path]:
    (folder / name).write_text(text)
    return "--config", folder / name


def post(url: str, body: object, **headers: str) -> tuple[int, Any]:
    status, _, answer = fetch(url, "POST", json.dumps(body).encode(), Content_Type="application/json", **headers)
    return status, json.loads(answer)


def control(node: Node) -> Api:
    return Api(node.process.addresses["devnet"])


def advance_until(what: str, holds: Callable[[], object], devnet: Api, epochs: int = 5, steps: int = 0) -> None:
    """Moves the chain on until the condition holds."""
    for _ in range(steps or int(DEADLINE * 5)):
        if holds():
            return
        devnet.post("/devnet/advance", {"epochs": epochs})
    check(False, f"not seen: {what}")


def deals_of(node: Node, replication: str, *states: str) -> list[dict]:
    return [deal for car in node.api.everything(f"/api/v1/replications/{replication}/cars") for deal in car["deals"]
            if not states or deal["state"] in states]
