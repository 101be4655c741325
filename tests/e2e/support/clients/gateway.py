"""Requests to a node's gateway, and checks of their responses."""
import contextlib
import http.client
import urllib.parse
from typing import NamedTuple

from support.harness import DEADLINE, Process, check

FETCHING = ("--gateway-fetch", "--gateway-public")
SITE = {"index.html": b"<link rel=stylesheet href=a.css>", "a.css": b"p{}", "docs/x.txt": b"x", "404.html": b"lost",
        "_redirects": b"/old/* /docs/:splat 302\n/app/* /index.html 200\n/gone /404.html 404\n"}


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes


def expect(response: Response, status: int, body: bytes | None = None, **headers: str | None) -> Response:
    check(response.status == status, f"status {response.status}, not {status}: {response.body[:300]!r}")
    check(body is None or response.body == body, f"body {response.body[:300]!r}")
    for name, value in headers.items():
        actual = response.headers[name.replace("_", "-")]
        check(actual == value, f"{name} is {actual!r}, not {value!r}")
    return response


def get(node: Process, path: str, **headers: str) -> Response:
    address = urllib.parse.urlparse(node.addresses["gateway"]).netloc
    with contextlib.closing(http.client.HTTPConnection(address, timeout=DEADLINE)) as connection:
        connection.request("GET", path, headers={name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())
