#!/usr/bin/env python3
"""What clients get through `weir proxy`: who they are, and state that lives on one member."""
import pathlib
import re

from support.accounts.users import PASSWORD, create
from support.clients.estuary import Estuary, form
from support.clients.s3 import S3
from support.cluster.pins import cluster
from support.cluster.proxy import proxy
from support.harness import Api, check, run_tests
from support.ipfs.dags import raw_cid
from support.polling import eventually_strict


def wait_for_members(api: Api, count: int) -> None:
    eventually_strict(lambda: len({api.get("/api/v1/cluster/health", brief=1)["member"] for _ in range(2 * count)}) == count,
                      "every member gets requests")


def a_remote_client_is_itself(folder: pathlib.Path) -> None:
    with cluster(folder, 1) as c, proxy("--tls-in-front", c.members[0].api.base) as (api, _):
        member, nobody = c.members[0].api, Estuary(api.base)
        hiding = {"Connection": "X-Forwarded-For, Via, Weir-Proxy", "X-Forwarded-For": ""}
        open_to_all = {"/health", "/ready", "/ready/cluster",
                       "/api/v1/openapi.json", "/api/v1/login", "/api/v1/register", "/api/v1/shared/x"}
        for pattern, verbs in member.get("/api/v1/openapi.json")["paths"].items():
            path = re.sub(r"\{.*?}", "x", pattern)
            for verb in verbs.keys() & {"get", "post", "put", "patch", "delete"}:
                is_open = path in open_to_all or path.startswith("/ranking/feed/") or (path == "/api/v1/session" and verb != "get")
                if not is_open and "servers" not in verbs[verb]:
                    nobody(f"{verb.upper()} {path}", headers=hiding, status=401)
        Estuary(member.base)("GET /api/v1/tokens", headers={"Via": "1.1 another-proxy"}, status=401)

        create(member, "alice", password=PASSWORD)
        right = {"name": "alice", "password": PASSWORD}
        guesses = [nobody.send("POST /api/v1/login", {**right, "password": "a wrong guess"},
                               {"X-Forwarded-For": f"198.51.100.{i}, 192.0.2.1"})[0] for i in range(8)]
        check(429 in guesses, f"an address that the client names evades the limit: {guesses}")
        nobody("POST /api/v1/login", right, {"X-Forwarded-For": "192.0.2.2"}, status=201)


def uploads_sessions_and_names_do_not_depend_on_the_member(folder: pathlib.Path) -> None:
    with cluster(folder, 3, "--s3", "127.0.0.1:0", "--kubo-api", "127.0.0.1:0") as c, proxy(c.members[0].api.base) as (api, _), \
            proxy(c.members[1].api.base) as (second, _):
        wait_for_members(api, 3)
        wait_for_members(second, 3)
        api.post("/api/v1/collections", {"name": "docs"})
        uploads = "/api/v1/collections/docs/uploads"
        upload = api.post(uploads, {"path": "f"})["id"]
        for number, through in enumerate((api, api, second, second), 1):
            through.request("PUT", f"{uploads}/{upload}/parts/{number}?path=f", b"%d" % number)
            check([u["id"] for u in through.get(uploads)["items"]] == [upload], "the upload is not listed")
        api.post(f"{uploads}/{upload}/complete?path=f", {"parts": 4})

        key = api.post("/api/v1/s3/keys")
        with proxy("--listener", "s3", *(m.api.base for m in c.members)) as (listener, _):
            s3 = S3(listener.base, key["accessKey"], key["secretKey"])
            check(s3("GET", "/docs/f").body == b"1234", "the parts were not joined")
            for name in "abc":
                upload = s3("POST", f"/docs/{name}", uploads="").expect(200).texts("UploadId")[0]
                etag = s3("PUT", f"/docs/{name}", b"part", uploadId=upload, partNumber=1).expect(200).headers["ETag"]
                parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"
                s3("POST", f"/docs/{name}", parts.encode(), uploadId=upload).expect(200)

        browser = Estuary(api.base)
        browser("POST /api/v1/session", {"token": create(api, "alice").token})
        cookie = {"Cookie": browser.headers["Set-Cookie"].partition(";")[0]}
        for member in c.members:
            eventually_strict(lambda member=member: member.api.get("/api/v1/users")["items"], "every member has the user")
        check({browser("GET /api/v1/session", headers=cookie)["owner"] for _ in range(6)} == {"alice"}, "the session is lost")

        with proxy("--listener", "kuboApi", *(m.api.base for m in c.members)) as (listener, _):
            kubo, names = Estuary(listener.base), set()
            for version in range(4):
                path = "/ipfs/" + raw_cid(bytes([version]))
                names.add(api.post("/api/v1/names", {"path": path})["name"] if version % 2 else
                          kubo(f"POST /api/v0/name/publish?arg={path}")["Name"])
                check({kubo("POST /api/v0/name/resolve")["Path"] for _ in range(3)} == {path}, "an old version is resolved")
            for version in range(3):
                block = kubo("POST /api/v0/block/put", **form(("file", b"block %d" % version, "f")))["Key"]
                check(kubo(f"POST /api/v0/block/get?arg={block}&offline=true") == b"block %d" % version, "the block")
                check(kubo(f"POST /api/v0/pin/add?arg={block}&offline=true")["Pins"] == [block], "the pin")
        for version in range(3):
            api.request("POST", "/api/v1/blocks", data := b"private %d" % version)
            second.post("/api/v1/pins", {"cid": raw_cid(data)})
        names.add(api.get("/api/v1/name-keys")["items"][0]["name"])
        c.members[-1].process.kill()
        eventually_strict(lambda: all(browser.send("GET /api/v1/names")[0] == 200 for _ in range(3)), "the proxy has noticed")
        names.add(api.post("/api/v1/names", {"path": path})["name"])
        check(len(names) == 1, f"the name depends on the member: {names}")


if __name__ == "__main__":
    run_tests([a_remote_client_is_itself, uploads_sessions_and_names_do_not_depend_on_the_member])
