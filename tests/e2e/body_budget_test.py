#!/usr/bin/env python3
"""The memory for request bodies. The node answers `Expect: 100-continue` when it has reserved a body's room."""
import contextlib
import hashlib
import json
import pathlib
import select
import socket
import urllib.parse

from support.accounts.users import As, create
from support.checks import same
from support.clients.s3 import Signer
from support.harness import DEADLINE, Api, check, devnet_node, run_tests
from support.node.s3 import S3_LISTENER, s3_client
from support.values import MIB

SIZE = 2 * MIB
PER_OWNER = 16  # bodies of that size


class Requests(contextlib.ExitStack):
    """Requests whose bodies are not sent."""

    def __init__(self, api: Api) -> None:
        super().__init__()
        self.api = api

    def begin(self, base: str, route: str, headers: dict[str, str], size: int = SIZE) -> socket.socket:
        at = urllib.parse.urlsplit(base)
        connection = self.enter_context(socket.create_connection((at.hostname, at.port), DEADLINE))
        fields = {"host": at.netloc, **headers, "content-length": size, "expect": "100-continue"}
        connection.sendall("\r\n".join([f"{route} HTTP/1.1", *(f"{name}: {value}" for name, value in fields.items()), "", ""]).encode())
        return connection

    def batch(self, user: As, size: int = SIZE) -> socket.socket:
        return self.begin(self.api.base, "PUT /api/v1/collections/files/batch", bearer(user), size)

    def fill(self, user: As, count: int) -> list[socket.socket]:
        held = [self.batch(user) for _ in range(count)]
        same([status(each) for each in held], [100] * count)
        return held

    def waits(self, connection: socket.socket) -> bool:
        for _ in range(2):  # one thread serves all listeners, so it has then seen the request
            self.api.get("/api/v1/node")
        return not select.select([connection], [], [], 0)[0]


def bearer(user: As) -> dict[str, str]:
    return {"authorization": f"Bearer {user.token}"}


def status(connection: socket.socket) -> int:
    return int(connection.recv(4096).split()[1])


def user_with_files(api: Api, name: str) -> As:
    user = create(api, name)
    user.post("/api/v1/collections", {"name": "files"})
    return user


def an_owner_has_one_budget_on_every_listener(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER, "--kubo-api", "127.0.0.1:0") as (node, api, _), Requests(api) as requests:
        ann, bob = user_with_files(api, "ann"), user_with_files(api, "bob")
        held = requests.fill(ann, PER_OWNER)
        s3 = s3_client(node, api.post("/api/v1/s3/keys", {"owner": "ann"}))
        payload = {"x-amz-content-sha256": hashlib.sha256(bytes(60_000)).hexdigest()}
        as_json = {**bearer(ann), "content-type": "application/json"}
        waiting = [requests.begin(*request, 60_000) for request in (
            (node.addresses["s3"], "PUT /files/a", s3.signed(Signer(s3.secret), "PUT", "/files/a", {}, payload)),
            (node.addresses["s3"], "POST /files?delete=", s3.signed(Signer(s3.secret), "POST", "/files", {"delete": ""}, payload)),
            (node.addresses["kuboApi"], "POST /api/v0/pin/ls", {**bearer(ann), "content-type": "multipart/form-data; boundary=x"}),
            (api.base, "PUT /api/v1/collections/files/data?path=b", bearer(ann)),
            (api.base, "POST /api/v1/collections", as_json), (api.base, "POST /collections", as_json),
            (api.base, "POST /pinning/pins", as_json))]
        same([requests.waits(each) for each in waiting], [True] * len(waiting))
        requests.fill(bob, 1)
        ann.request("PUT", "/api/v1/collections/files/data?path=small", b"small bodies need no room")
        ann.upload("stream", {"file": bytes(300_000)})

        held[0].close()
        same([status(each) for each in waiting], [100] * len(waiting))
        waiting[0].sendall(bytes(60_000))
        same(status(waiting[0]), 200)


def the_open_files_of_uploads_count_too(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _), Requests(api) as requests:
        ann = user_with_files(api, "ann")
        upload = ann.post("/api/v1/uploads", {"name": "large"})["id"]

        def begin(name: object) -> socket.socket:
            return requests.begin(api.base, f"PUT /api/v1/uploads/{upload}/files/{name}", bearer(ann), 100 * MIB)

        held = [begin(number) for number in range(32)]
        same([status(each) for each in held], [100] * 32)
        waiting = begin("last")
        requests.fill(ann, 1)
        check(requests.waits(waiting), "a file beyond the budget was read")
        held[0].close()
        same(status(waiting), 100)


def the_node_has_a_budget_and_a_queue_of_limited_length(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _), Requests(api) as requests:
        users = [user_with_files(api, f"user{number}") for number in range(12)]
        held = [requests.fill(user, PER_OWNER) for user in users[:3]]
        for user in users[3:11]:
            requests.fill(user, 4)
            check(requests.waits(requests.batch(user)), "an owner got more than a small share of a crowded node")
        body = json.dumps([{"path": "a", "size": 100_000}]).encode() + b"\n" + bytes(100_000)
        last = requests.batch(users[11], len(body))
        check(requests.waits(last), "a body beyond the node's budget was read")
        queue = [requests.batch(users[0]) for _ in range(257)]
        same([status(each) for each in select.select(queue, [], [], DEADLINE)[0]], [503])
        held[1][0].close()
        same(status(last), 100)
        last.sendall(body)
        same(status(last), 200)


if __name__ == "__main__":
    run_tests([an_owner_has_one_budget_on_every_listener, the_open_files_of_uploads_count_too,
               the_node_has_a_budget_and_a_queue_of_limited_length])
