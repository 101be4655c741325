#!/usr/bin/env python3
"""`weir auth-server`, and nodes that check their users' tokens there."""

from support.accounts.users import PASSWORD, As, Browser, create, key_of, login
from support.checks import refused
from support.clients.estuary import Estuary
from support.harness import Api, Process, check, devnet_node, run_tests


def nodes_follow_the_server_and_fail_closed(folder):
    server = Process("auth", folder / "auth", ["auth-server", "--data", folder / "auth", "--api", "127.0.0.1:0"]).start()

    def refusal(token):
        """Repeats a request until the node's cache has expired."""
        return Estuary(api.base, token).status_after_expiry("GET /api/v1/contents", node)

    try:
        check(server.wait_ready() and list(server.addresses) == ["api"], server.tail())
        auth = As(Api(server.addresses["api"]), (folder / "auth" / "admin-token").read_text().strip())
        refused(404, auth, "GET", "/contents")
        alice, boss = create(auth, "alice", quota=1000, maxCopies=2, password=PASSWORD), create(auth, "boss", admin=True)
        reader, session = key_of(alice, level="read"), login(auth, "alice")
        with devnet_node(folder, "--auth-url", auth.base) as (node, api, _):
            here = As(api, session.token)
            check(here.upload("note", {"": b"hello"})["owner"] == "alice", "the owner")
            check(Estuary(api.base, alice.token)("GET /viewer")["username"] == "alice", "the Estuary API")
            browser = Browser(api, reader.token)
            check(browser.get("/api/v1/session")["owner"] == "alice", "the dashboard's session")
            browser.request("DELETE", "/api/v1/session")
            refused(401, browser, "GET", "/session")
            check(len(As(api, reader.token).get("/api/v1/contents")["items"]) == 1, "a read key")
            refused(403, As(api, reader.token), "POST", "/uploads", {"name": "x"})
            refused(403, here, "GET", "/wallets")
            As(api, boss.token).get("/api/v1/wallets")
            refused(401, As(api, "weir_unknown"), "GET", "/contents")
            here.post("/api/v1/collections", {"name": "c"})
            refused(403, here, "POST", "/uploads", {"name": "x", "copies": 3})
            appender = As(api, key_of(alice, level="append").token)
            check(appender.post("/api/v1/collections", {"name": "kept"})["versioning"] == "on", "an append-only key")
            refused(403, appender, "DELETE", "/collections/kept")
            refused(507, here, "PUT", "/collections/c/data?path=large", bytes(2000))
            for path, body in (("/users/me/keys", {}), ("/login", {"name": "alice", "password": PASSWORD})):
                refused(409, here, "POST", path, body)
            local = As(api, api.post("/api/v1/tokens", {"name": "local-admin", "admin": True})["token"])

            auth.request("PATCH", "/api/v1/users/alice", {"disabled": True})
            check(refusal(session.token) == 401, "a disabled user")
            server.kill()
            check(refusal(boss.token) == 503, "a token that cannot be checked")
            local.get("/api/v1/wallets")
            check(server.start().wait_ready() and server.addresses["api"] == auth.base, server.tail())
            As(api, boss.token).get("/api/v1/wallets")
        check(server.stop() == 0 and alice.token not in node.tail(1000), "the end")
    finally:
        server.kill()


if __name__ == "__main__":
    run_tests([nodes_follow_the_server_and_fail_closed])
