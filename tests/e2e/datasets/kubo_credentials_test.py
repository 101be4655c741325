#!/usr/bin/env python3
"""Data sets and cluster members use a Kubo daemon that requires authorization. The daemon is a stand-in."""
import contextlib
import http.server
import json
import pathlib
import threading
import urllib.parse
from collections.abc import Iterator

from support.cluster.fixture import Cluster
from support.datasets.node import running
from support.datasets.services import config
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually

TOKEN = "kubo-secret"


class Daemon(http.server.ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Calls)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.pins: dict[str, str] = {}
        self.imported = b""
        self.refused: list[str] = []

    def run(self, command: str, query: dict[str, str], body: bytes) -> tuple[int, object]:
        cid = query.get("arg", "")
        if command == "dag/import":
            self.imported += body
            return 200, b""
        if command == "pin/add":
            self.pins[cid] = query.get("name", "")
            return 200, {"Pins": [cid]}
        if command == "pin/rm":
            del self.pins[cid]
            return 200, {"Pins": [cid]}
        if command == "pin/ls" and cid in self.pins and query["type"] == "recursive":
            return 200, {"Keys": {cid: {"Type": "recursive", "Name": self.pins[cid]}}}
        if command == "pin/ls":
            return 500, {"Message": f"path '{cid}' is not pinned", "Code": 0, "Type": "error"}
        return 200, {"block/get": b"hello world", "dag/stat": {"TotalSize": 11, "UniqueBlocks": 1},
                     "repo/stat": {"RepoSize": 0, "StorageMax": 1 << 40}}.get(command, {})


class Calls(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Daemon

    def read_body(self) -> bytes:
        if "Transfer-Encoding" not in self.headers:
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size + 2)[:-2]
        self.rfile.readline()
        return body

    def do_POST(self) -> None:
        url, body = urllib.parse.urlsplit(self.path), self.read_body()
        if self.headers["Authorization"] == f"Bearer {TOKEN}":
            status, answer = self.server.run(url.path.removeprefix("/api/v0/"), dict(urllib.parse.parse_qsl(url.query)), body)
        else:
            self.server.refused.append(url.path)
            status, answer = 403, b"Kubo RPC Access Denied"
        content = answer if isinstance(answer, bytes) else json.dumps(answer).encode() + b"\n"
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def daemon() -> Iterator[Daemon]:
    with Daemon() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def write_credentials(file: pathlib.Path) -> pathlib.Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.touch(0o600)
    file.write_text(f"bearer:{TOKEN}\n")
    return file


def the_index_of_a_data_set_is_pinned(folder: pathlib.Path) -> None:
    file = write_credentials(folder / "kubo")
    with daemon() as kubo, running(folder, *config(
            folder, f'[deal_preparation_service]\nipfs_api = "{kubo.url}"\nipfs_credentials_file = "{file}"')) as node:
        write_tree(node.sources / "set", {"a-file-in-the-index": b"a"})
        node.prepare("set")
        eventually(lambda: kubo.pins or kubo.refused, "the daemon is asked")
        check(len(kubo.pins) == 1 and not kubo.refused, kubo.refused)
        check(b"a-file-in-the-index" in kubo.imported, "the index was not sent")
        check(TOKEN not in node.process.log.read_text(), "the token is in the log")


def a_member_pins_and_unpins(folder: pathlib.Path) -> None:
    hello = "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e"
    with daemon() as kubo, Cluster(folder, 1, "--cluster-ipfs", kubo.url, chain=False) as cluster:
        member = cluster.leader()
        eventually(lambda: kubo.refused, "a member without credentials is refused")
        write_credentials(member.folder / "cluster-ipfs-credentials")
        member.restart()
        weir(cluster.leader().api, "cluster", "pin", "add", hello, "--wait")
        check(kubo.pins == {hello: "weir-cluster"}, kubo.pins)
        weir(member.api, "cluster", "pin", "rm", hello)
        eventually(lambda: not kubo.pins, "the daemon's pin is removed")


if __name__ == "__main__":
    run_tests([the_index_of_a_data_set_is_pinned, a_member_pins_and_unpins])
