"""A client of Kubo's RPC, as a node serves it on --kubo-api."""
import json
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

from support.harness import DEADLINE, check
from support.ipfs.swarm import SwarmNode

EMPTY_FOLDER = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn"
KUBO_API = ("--kubo-api", "127.0.0.1:0")
Files = dict[str, bytes | None]  # None is a folder


def multipart(files: Files) -> bytes:
    body = b""
    for name, data in files.items():
        kind = "application/x-directory" if data is None else "application/octet-stream"
        body += (f'--edge\r\nContent-Disposition: form-data; name="file"; filename="{urllib.parse.quote_plus(name)}"\r\n'
                 f"Content-Type: {kind}\r\n\r\n").encode() + (data or b"") + b"\r\n"
    return body + b"--edge--\r\n"


class Rpc:
    def __init__(self, node: SwarmNode, **headers: str) -> None:
        self.base, self.headers = node.process.addresses["kuboApi"], headers

    def raw(self, command: str, *arguments: str, files: Files | bytes | None = None, method: str = "POST",
            **options: object) -> bytes:
        query = [("arg", a) for a in arguments] + [(k.replace("_", "-"), v) for k, v in options.items()]
        request = urllib.request.Request(f"{self.base}/api/v0/{command}?{urllib.parse.urlencode(query)}",
                                         multipart(files) if isinstance(files, dict) else files, self.headers,
                                         method=method)
        if files is not None:
            request.add_header("Content-Type", "multipart/form-data; boundary=edge")
        with urllib.request.urlopen(request, timeout=DEADLINE) as response:
            return response.read()

    def __call__(self, command: str, *arguments: str, **options: Any) -> list[Any]:
        return [json.loads(line) for line in self.raw(command, *arguments, **options).splitlines()]

    def refused(self, status: int, command: str, *arguments: str, **options: Any) -> str:
        """Returns the message of the error, which must have Kubo's shape."""
        try:
            answer = self.raw(command, *arguments, **options)
        except urllib.error.HTTPError as refusal:
            body = json.load(refusal)
            check(refusal.code == status and set(body) == {"Message", "Code", "Type"} and body["Type"] == "error",
                  f"{command} {arguments}: {refusal.code} {body}")
            return body["Message"]
        check(False, f"{command} {arguments} succeeded: {answer[:200]!r}")
        return ""
