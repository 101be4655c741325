#!/usr/bin/env python3
"""What a credential may do and create, and what happens to its open requests when it ends."""
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import random
import select
import subprocess
import termios
import urllib.parse

from support.accounts.users import PASSWORD, As, create, key_of, login
from support.checks import refused
from support.clients.estuary import Estuary, form
from support.clients.s3 import Signer
from support.datasets import node as datasets
from support.harness import DEADLINE, WEIR, Api, Process, check, devnet_node, run_tests, weir, write_tree
from support.node.s3 import s3_client
from support.polling import eventually
from support.releases.released_features import bearer

LISTENERS = ("--s3", "127.0.0.1:0", "--kubo-api", "127.0.0.1:0")
LARGE = random.Random(1).randbytes(1 << 20) * 24  # more than the buffers of a connection hold


def connect(base: str) -> http.client.HTTPConnection:
    return http.client.HTTPConnection(urllib.parse.urlsplit(base).netloc, timeout=DEADLINE)


class HeldRequest:
    """A request that the node has admitted, and whose body is not sent yet."""

    def __init__(self, base: str, route: str, body: bytes, headers: dict[str, str]) -> None:
        self.route, self.body, self.connection = route, body, connect(base)
        self.connection.request(*route.split(), headers={**headers, "Content-Length": str(len(body)), "Expect": "100-continue"})
        check(self.connection.sock.recv(100).startswith(b"HTTP/1.1 100"), f"{route} was not admitted")

    def succeeds(self) -> bool:
        with contextlib.closing(self.connection), contextlib.suppress(ConnectionError):
            self.connection.send(self.body)
            return self.connection.getresponse().status < 300
        return False


class Download:
    """A response whose body is not read yet."""

    def __init__(self, base: str, route: str, headers: dict[str, str]) -> None:
        self.route, self.connection = route, connect(base)
        self.connection.request(*route.split(), headers=headers)
        self.response = self.connection.getresponse()
        check(self.response.status == 200, f"{route}: {self.response.status}")

    def completes(self) -> bool:
        with contextlib.closing(self.connection), contextlib.suppress(ConnectionError, http.client.IncompleteRead):
            return len(self.response.read()) >= len(LARGE)
        return False

    def wait_for_reset(self) -> None:
        poller = select.poll()
        poller.register(self.connection.sock, select.POLLERR)
        check(poller.poll(DEADLINE * 1000) and not self.completes(), f"{self.route} was not ended")


def a_request_whose_key_is_revoked_changes_nothing(folder: pathlib.Path) -> None:
    with devnet_node(folder, *LISTENERS) as (node, api, _):
        alice = create(api, "alice")
        uuid = alice.post("/api/v1/collections", {"name": "docs"})["id"]
        cid = alice.request("PUT", "/api/v1/collections/docs/data?path=f", b"good")["cid"]

        def hold(key: As) -> list[HeldRequest]:
            auth, upload, file = bearer(key.token), form(("data", b"junk", "f")), form(("file", b"junk", "f"))
            s3 = s3_client(node, key.post("/api/v1/s3/keys"))
            signed = s3.signed(Signer(s3.secret), "PUT", "/docs/f", {}, {"x-amz-content-sha256": "UNSIGNED-PAYLOAD"})
            return [HeldRequest(api.base, "POST /api/v1/users/me/keys", b"{}", auth),
                    HeldRequest(api.base, "POST /api/v1/public-roots", json.dumps({"cid": cid}).encode(), auth),
                    HeldRequest(api.base, "POST /pinning/pins", json.dumps({"cid": cid}).encode(), auth),
                    HeldRequest(api.base, "PUT /api/v1/collections/docs/data?path=f&overwrite=true", b"junk", auth),
                    HeldRequest(api.base, "PUT /user/password", b'{"newPasswordHash": "stolen password"}', auth),
                    HeldRequest(api.base, f"POST /content/add?coluuid={uuid}&overwrite=true", upload["body"], auth | upload["headers"]),
                    HeldRequest(node.addresses["kuboApi"], "POST /api/v0/add", file["body"], auth | file["headers"]),
                    HeldRequest(node.addresses["s3"], "PUT /docs/f", b"junk", signed)]

        doomed = alice.post("/api/v1/users/me/keys")
        revoked, valid = hold(As(api, doomed["token"])), hold(key_of(alice))
        As(api, doomed["token"]).request("DELETE", f"/api/v1/users/me/keys/{doomed['id']}")  # it still gets its response
        before = api.get("/api/v1/contents")["revision"]
        for request in revoked:
            check(not request.succeeds(), f"{request.route} succeeded after the revocation")
        events = [e for t in api.get("/api/v1/events", **{"from": before})["items"] for e in t["events"] if e.get("owner") == "alice"]
        check(not events and not alice.get("/api/v1/pins")["items"], f"the requests changed something: {events}")
        for request in valid:
            check(request.succeeds(), f"{request.route} failed with a valid key")


def the_open_uploads_of_a_revoked_key_are_aborted(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _w):
        own = weir(api, "user", "create", "alice", "--quota", "1MiB")[0]["token"]
        leaked = weir(api, "user", "key", "new", "alice", "--level", "upload")[0]
        uploads = {}
        for token, size in ((leaked["token"], 300_000), (own, 200_000)):
            uploads[token] = api.request("POST", "/api/v1/uploads", {"name": "open"}, bearer(token))["id"]
            api.request("PUT", f"/api/v1/uploads/{uploads[token]}/files/", LARGE[:size], bearer(token))
        check(api.get("/api/v1/users/alice")["usedBytes"] >= 500_000, "open uploads do not count")
        weir(api, "user", "key", "rm", "alice", leaked["id"])
        eventually(lambda: api.get("/api/v1/users/alice")["usedBytes"] < 300_000, "the quota to be free again")
        check(api.request("POST", f"/api/v1/uploads/{uploads[own]}/commit", {}, bearer(own))["size"] == 200_000, "the other upload")


def downloads_end_with_their_credential(folder: pathlib.Path) -> None:
    with devnet_node(folder, *LISTENERS) as (node, api, _):
        alice = create(api, "alice")
        alice.post("/api/v1/collections", {"name": "docs"})
        cid = alice.request("PUT", "/api/v1/collections/docs/data?path=f", LARGE)["cid"]
        number = Estuary(api.base, alice.token)("GET /content/list")[0]["id"]
        entry = "GET /api/v1/collections/docs/data?path=f"
        key, s3_key = alice.post("/api/v1/users/me/keys"), alice.post("/api/v1/s3/keys")
        link, auth = alice.post("/api/v1/collections/docs/shares", {"path": "f"}), bearer(key["token"])
        unaffected = Download(api.base, entry, bearer(alice.token))
        for revocation, downloads in {
            f"/users/me/keys/{key['id']}": [
                Download(api.base, entry, auth), Download(api.base, f"GET /content/read/{number}", auth),
                Download(node.addresses["gateway"], f"GET /ipfs/{cid}", auth),
                Download(node.addresses["kuboApi"], f"POST /api/v0/cat?arg={cid}", auth)],
            f"/s3/keys/{s3_key['accessKey']}": [
                Download(node.addresses["s3"], "GET " + s3_client(node, s3_key).presign("GET", "/docs/f"), {})],
            f"/shares/{link['id']}": [Download(api.base, "GET " + link["url"], {})],
        }.items():
            alice.request("DELETE", "/api/v1" + revocation)
            for download in downloads:
                download.wait_for_reset()
        Download(api.base, entry, bearer(key_of(alice, expires=3).token)).wait_for_reset()
        check(unaffected.completes(), "a download with another key was ended")


def the_download_of_a_car_ends_with_its_token(folder: pathlib.Path) -> None:
    with datasets.running(folder) as node:
        write_tree(node.sources / "set", {"large": random.Random(2).randbytes(len(LARGE))})
        node.weir("prep", "start", "--name", "set", "--path", node.sources / "set", "--deal-size", "64MiB", "--watch")
        car = node.api.get("/api/v1/datasets/set/generations")["items"][0]["pieceCid"]
        token = node.api.post("/api/v1/tokens", {"name": "reader", "admin": True})["token"]
        route = f"GET /api/v1/datasets/set/cars/{car}"
        check(Download(node.api.base, route, bearer(token)).completes(), "the CAR is incomplete")
        download = Download(node.api.base, route, bearer(token))
        node.api.request("DELETE", "/api/v1/tokens/reader")
        check(not download.completes(), "the download went on")


def the_auth_server_ends_downloads_and_knows_sessions(folder: pathlib.Path) -> None:
    server = Process("auth", folder / "auth", ["auth-server", "--data", folder / "auth", "--api", "127.0.0.1:0"]).start()
    try:
        check(server.wait_ready(), server.tail())
        auth = As(Api(server.addresses["api"]), (folder / "auth" / "admin-token").read_text().strip())
        alice = create(auth, "alice", password=PASSWORD)
        with devnet_node(folder, "--auth-url", auth.base) as (_, api, _):
            session, key = As(api, login(auth, "alice").token), alice.post("/api/v1/users/me/keys", {"expires": "1h"})
            check(session.post("/api/v1/s3/keys")["expires"] == 0, "a session cannot create a lasting key")
            check(As(api, key["token"]).post("/api/v1/s3/keys")["expires"] == key["expires"], "an S3 key outlives its creator")
            content = session.upload("large", {"": LARGE})["id"]
            download = Download(api.base, f"GET /api/v1/contents/{content}/data/", bearer(key["token"]))
            alice.request("DELETE", f"/api/v1/users/me/keys/{key['id']}")
            download.wait_for_reset()
    finally:
        server.kill()


def a_key_creates_nothing_that_outlives_it(folder: pathlib.Path) -> None:
    with devnet_node(folder, *LISTENERS) as (node, api, _):
        alice = create(api, "alice", password=PASSWORD)
        alice.post("/api/v1/collections", {"name": "docs"})
        alice.request("PUT", "/api/v1/collections/docs/data?path=f", b"text")
        key = alice.post("/api/v1/users/me/keys", {"expires": "1h"})
        admin = api.post("/api/v1/tokens", {"name": "brief", "admin": True, "expires": "1h"})
        instance = api.post("/api/v1/ffs/instances")["id"]
        tenant = api.post(f"/api/v1/ffs/instances/{instance}/tokens", {"name": "brief", "expires": "1h"})
        for creator, path, body, longer in (
                (key, "/users/me/keys", {}, "2h"), (key, "/collections/docs/shares", {"path": "f"}, "2h"),
                (key, "/s3/keys", {}, key["expires"] + 1), (admin, "/tokens", {"name": "next"}, "2h"),
                (admin, "/users/alice/keys", {}, "2h"), (admin, "/invitations", {}, "2h"),
                (tenant, "/ffs/instances/me/tokens", {"name": "next"}, "2h")):
            caller = As(api, creator["token"])
            refused(403, caller, "POST", path, {**body, "expires": longer})
            check(caller.post("/api/v1" + path, body)["expires"] == creator["expires"], f"{path} outlives its creator")
        brief, boss = As(api, key["token"]), As(api, admin["token"])
        check(brief.post("/api/v1/users/me/keys", {"expires": "1m"})["expires"] < key["expires"], "a shorter life")
        made = As(api, Estuary(api.base, brief.token)("POST /user/api-keys")["token"])
        for token, creator in ((made, key), (create(boss, "bob"), admin)):
            check(token.get("/api/v1/auth/check")["expires"] == creator["expires"], "a key outlives its creator")
        first = api.get(f"/api/v1/ffs/instances/{boss.post('/api/v1/ffs/instances')['id']}/tokens")["items"][0]
        check(first["expires"] == admin["expires"], first)
        refused(403, brief, "PATCH", "/users/me", {"password": "a way to lasting keys"})
        refused(403, boss, "POST", "/users", {"name": "carol", "password": PASSWORD})
        refused(403, boss, "PATCH", "/users/alice", {"admin": True})

        session = alice.post("/api/v1/login", {"name": "alice", "password": PASSWORD})
        check(As(api, session["token"]).post("/api/v1/users/me/keys")["expires"] == 0, "a session's key expires")
        for creator, s3_status, link_status in ((key, 403, 404), (session, 200, 200)):
            caller = As(api, creator["token"])
            s3, link = s3_client(node, caller.post("/api/v1/s3/keys")), caller.post("/api/v1/collections/docs/shares", {"path": "f"})
            s3("GET", "/docs/f").expect(200)
            alice.request("DELETE", f"/api/v1/users/me/keys/{creator['id']}")
            s3("GET", "/docs/f").expect(s3_status)
            Estuary(api.base)("GET " + link["url"], status=link_status)
            listed = [len(alice.get(f"/api/v1/{kind}")["items"]) for kind in ("s3/keys", "shares")]
            check(listed == [int(s3_status == 200)] * 2, f"credentials that have ended are listed: {listed}")


def an_upload_key_neither_replaces_nor_publishes(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        alice = create(api, "alice")
        uuid = alice.post("/api/v1/collections", {"name": "docs"})["id"]
        cid = alice.request("PUT", "/api/v1/collections/docs/data?path=f", b"the only copy")["cid"]
        camera, into = Estuary(api.base, key_of(alice, level="upload").token), f"coluuid={uuid}&overwrite=true"
        camera.add("f", b"junk", into, 403)
        camera.add("new", b"a new file", into)
        camera("POST /content/create", {"root": cid, "name": "f", "coluuid": uuid, "overwrite": True}, status=403)
        camera("POST /content/add-ipfs?overwrite=true", {"cid": cid, "name": "f", "meta": {"collection": uuid}}, status=403)
        check(alice.request("GET", "/api/v1/collections/docs/data?path=f", raw=True) == b"the only copy", "it was replaced")
        for caller, public in ((camera, []), (Estuary(api.base, alice.token), [cid])):
            fetch = caller("POST /content/add-ipfs", {"cid": cid}, status=202)["requestid"].partition("-")[2]
            watch.wait_for(lambda e, fetch=fetch: e["kind"] == "fetch.done" and e["subject"] == fetch)
            check([root["cid"] for root in alice.get("/api/v1/public-roots")["items"]] == public, "who may publish")


def registration_refuses_every_owner(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        def remove_upload(owner: As) -> None:
            owner.request("DELETE", "/api/v1/contents/" + owner.upload("secret name", {"": b"x"})["id"])

        leftovers = {
            "s3": lambda _: api.post("/api/v1/s3/keys", {"owner": "s3"}),
            "collection": lambda owner: owner.post("/api/v1/collections", {"name": "empty"}),
            "block": lambda owner: owner.request("POST", "/api/v1/blocks", b"loose"),
            "job": lambda owner: owner.request("PUT", "/api/v1/queue/jobs/offload", {"every": "1d"}),
            "history": remove_upload}
        code = api.post("/api/v1/invitations")["code"]
        for name, leave in leftovers.items():
            leave(As(api, api.post("/api/v1/tokens", {"name": name})["token"]))
            api.request("DELETE", f"/api/v1/tokens/{name}")
            refused(409, api, "POST", "/register", {"name": name, "password": PASSWORD, "invitation": code})

        listed = api.get("/api/v1/invitations")["items"][0]["code"]
        for guess in (listed, "sha256 " + hashlib.sha256(code.encode()).hexdigest()):
            refused(404, api, "POST", "/register", {"name": "free", "password": PASSWORD, "invitation": guess})
        api.post("/api/v1/register", {"name": "free", "password": PASSWORD, "invitation": f" {code}\r\n"})
        other = api.post("/api/v1/invitations")["code"]
        refused(409, api, "POST", "/invitations", {"code": other})
        for arguments in ((other, "--dry-run"), (other,), (listed,)):
            weir(api, "user", "invite", "rm", *arguments)
        check(not api.get("/api/v1/invitations")["items"], "an invitation is left")
    stored = b"".join(p.read_bytes() for p in [node.log, *(folder / "node" / "records").rglob("*")] if p.is_file())
    check(code.encode() not in stored and other.encode() not in stored, "a code is stored as it is")


def logins_are_limited_before_their_body_is_read(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        create(api, "alice", password=PASSWORD)
        nobody, right = Estuary(api.base), {"name": "alice", "password": PASSWORD}
        nobody("POST /api/v1/login", {**right, "padding": "x" * 20_000}, status=413)
        for client, route in enumerate(("/api/v1/login", "/api/v1/register", "/login", "/register/")):
            # One client has a whole /64. An attempt is restored every 2 s, which a slow machine may have waited for.
            statuses = [nobody.send(f"POST {route}", b"{", {"X-Forwarded-For": f"2001:db8:{client}::{i}"})[0] for i in range(70)]
            check(statuses[:50] == [400] * 50 and 429 in statuses, f"{route}: {statuses}")
        nobody("POST /api/v1/login", right, {"X-Forwarded-For": "2001:db8:0::1, 192.0.2.1:4711"}, status=201)


def passwords_are_normalized_and_not_shown(folder: pathlib.Path) -> None:
    composed, decomposed = "Gr\u00fc\u00dfe aus K\u00f6ln", "Gru\u0308\u00dfe aus Ko\u0308ln"
    with devnet_node(folder) as (_, api, _):
        for name, stored, typed in (("a", composed, decomposed), ("b", decomposed, composed), ("c", "o\u0308" * 3, "\u00f6" * 3)):
            create(api, name, password=stored)
            login(api, name, typed)
        refused(401, api, "POST", "/login", {"name": "a", "password": "Gru\u00dfe aus Koln"})

        for interrupted in (False, True):
            keyboard, terminal = os.openpty()
            with subprocess.Popen([WEIR, "user", "login", "a", "--api", api.base], stdin=terminal, stdout=subprocess.PIPE,
                                  stderr=terminal) as child:
                try:
                    shown = b""
                    while not shown.endswith(b"password: "):
                        check(select.select([keyboard], [], [], DEADLINE)[0], "there is no prompt")
                        shown += os.read(keyboard, 100)
                    child.terminate() if interrupted else os.write(keyboard, composed.encode() + b"\n")
                    check((child.wait(DEADLINE) == 0) != interrupted, "the exit status")
                finally:
                    child.kill()
            check(termios.tcgetattr(terminal)[3] & termios.ECHO, "the echo stays off")
            os.write(terminal, b"end")
            check(b"aus" not in os.read(keyboard, 100), "the password was shown")
            os.close(keyboard)
            os.close(terminal)


def removing_a_token_says_what_its_user_keeps(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        api.post("/api/v1/tokens", {"name": "alice"})
        create(api, "alice")
        for status in (0, 1):
            done = subprocess.run([WEIR, "token", "rm", "alice", "--api", api.base], capture_output=True, text=True, timeout=DEADLINE)
            check(min(done.returncode, 1) == status and "weir user disable" in done.stderr, done.stderr)


def estuary_clients_remove_and_replace_uploads(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        alice, bob = (Estuary(api.base, create(api, name).token) for name in ("alice", "bob"))

        def contents() -> list[int]:
            return sorted(content["id"] for content in alice("GET /content/list"))

        for route, status in (("DELETE /pinning/pins", 202), ("DELETE /content", 200)):
            number = alice.add("mistake", b"wrong file")["estuaryId"]
            bob(f"{route}/{number}", status=403)
            alice(f"{route}/{number}", status=status)
            alice(f"{route}/{number}", status=404)
            check(not contents(), f"{route} left the upload")
        uuid = alice("POST /collections", {"name": "docs"})["uuid"]
        linked = alice.add("f", b"uploaded elsewhere")["estuaryId"]
        alice(f"POST /collections/{uuid}", [linked])
        versions = [alice.add("f", data, f"coluuid={uuid}&overwrite=true") for data in (b"first", b"second")]
        check(contents() == [linked, versions[1]["estuaryId"]], "only the version that was uploaded to the path goes")
        pin = alice("POST /content/add-ipfs", {"cid": versions[1]["cid"]}, status=202)
        watch.wait_for(lambda e: e["kind"] == "fetch.done")
        alice(f"DELETE /pinning/pins/{pin['content']['id']}", status=202)
        alice(f"GET /pinning/pins/{pin['requestid']}", status=404)
        check(contents() == [linked, versions[1]["estuaryId"]], "the pin's content is left")


if __name__ == "__main__":
    run_tests([a_request_whose_key_is_revoked_changes_nothing, downloads_end_with_their_credential,
               the_open_uploads_of_a_revoked_key_are_aborted,
               the_download_of_a_car_ends_with_its_token, the_auth_server_ends_downloads_and_knows_sessions,
               a_key_creates_nothing_that_outlives_it, an_upload_key_neither_replaces_nor_publishes,
               registration_refuses_every_owner, logins_are_limited_before_their_body_is_read,
               passwords_are_normalized_and_not_shown, removing_a_token_says_what_its_user_keeps,
               estuary_clients_remove_and_replace_uploads])
