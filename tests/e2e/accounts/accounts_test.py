#!/usr/bin/env python3
"""Users, API keys, invitations, login, quotas, export and deletion."""
import concurrent.futures
import json
import random
import subprocess
import urllib.error
import urllib.request

from support.accounts.users import PASSWORD, As, create, key_of, login
from support.checks import failure, refused
from support.harness import DEADLINE, WEIR, check, devnet_node, run_tests, weir


def keys_have_levels_and_users_see_only_their_own(folder):
    with devnet_node(folder) as (_, api, _):
        alice = As(api, weir(api, "user", "create", "Alice")[0]["token"])
        boss = As(api, weir(api, "user", "create", "boss", "--admin")[0]["token"])
        bob = create(api, "bob")
        made = alice.upload("diary", {"": b"dear diary"})
        check(made["owner"] == "alice", made)
        for path in ("/users/alice", "/users/alice/keys", "/users/alice/export", f"/contents/{made['id']}"):
            refused(404, bob, "GET", path)
            boss.get("/api/v1" + path)
        refused(404, bob, "PATCH", "/users/alice", {"password": PASSWORD})
        refused(404, bob, "POST", "/users/alice/keys", {})
        refused(404, bob, "DELETE", "/users/alice")
        for change in ({"admin": True}, {"quota": 0}, {"disabled": False}):
            refused(403, alice, "PATCH", "/users/me", change)
        refused(403, alice, "POST", "/users/me/keys", {"level": "admin"})
        for name in ("", "local", "me", "ffs/x", "a b", "x" * 65):
            refused(400, api, "POST", "/users", {"name": name})
        refused(409, api, "POST", "/users", {"name": "ALICE"})

        reader, uploader = key_of(alice, level="read"), key_of(alice, level="upload", label="camera")
        reader.get(f"/api/v1/contents/{made['id']}")
        refused(403, reader, "POST", "/uploads", {"name": "x"})
        (folder / "photo").write_bytes(b"pixels")
        weir(api, "--token", uploader.token, "add", folder / "photo")
        refused(403, uploader, "GET", "/contents")
        for limited in (reader, uploader):
            refused(403, limited, "DELETE", f"/contents/{made['id']}")
            refused(403, limited, "POST", "/users/me/keys", {})
            refused(403, limited, "PATCH", "/users/me", {"password": PASSWORD})

        as_alice = ("--token", alice.token, "user", "key")
        brief = weir(api, *as_alice, "new", "me", "--expires", "90s")[0]
        check(brief["expires"] == brief["created"] + 90_000, brief)
        keys = weir(api, *as_alice, "ls", "me")
        check(sorted(k["level"] for k in keys) == ["read", "upload", "user", "user"], keys)
        check(uploader.token not in json.dumps(keys), "a key is shown again")
        camera = next(k["id"] for k in keys if k["label"] == "camera")
        refused(404, bob, "DELETE", f"/users/me/keys/{camera}")
        weir(api, *as_alice, "rm", "me", camera, json_lines=False)
        refused(401, uploader, "POST", "/uploads", {"name": "x"})

        weir(api, "user", "disable", "alice")
        refused(401, alice, "GET", "/contents")
        weir(api, "user", "enable", "alice")
        exported = weir(api, "--token", alice.token, "user", "export", "me")
        check(exported[0]["user"]["name"] == "alice", exported)
        check(sorted(e["content"]["name"] for e in exported if "content" in e) == ["diary", "photo"], exported)

        lesser = key_of(boss)
        refused(403, lesser, "GET", "/users")
        refused(403, lesser, "PATCH", "/users/me", {"password": PASSWORD})
        weir(api, "user", "demote", "boss")
        refused(401, boss, "GET", "/users")
        lesser.get("/api/v1/users/me")


def invited_people_register_and_log_in(folder):
    with devnet_node(folder) as (node, api, _):
        code = weir(api, "user", "invite", "new", "--quota", "1MiB")[0]["code"]
        As(api, api.post("/api/v1/tokens", {"name": "old"})["token"]).upload("kept", {"": b"from before accounts"})
        api.request("DELETE", "/api/v1/tokens/old")
        form = {"name": "carol", "password": PASSWORD, "invitation": code}
        refused(404, api, "POST", "/register", {**form, "invitation": "guess"})
        refused(400, api, "POST", "/register", {**form, "password": "short"})
        refused(409, api, "POST", "/register", {**form, "name": "old"})
        check(len(create(api, "old").get("/api/v1/contents")["items"]) == 1, "the operator cannot adopt an owner")

        done = subprocess.run([WEIR, "user", "register", "carol", code, "--api", api.base], input=PASSWORD + "\n",
                              capture_output=True, text=True, timeout=DEADLINE, check=True)
        first = As(api, done.stdout.strip())
        check(first.get("/api/v1/users/me")["quota"] == 1 << 20, "the invitation's quota is not the user's")
        refused(409, api, "POST", "/register", {**form, "name": "dave"})
        check(weir(api, "user", "invite", "ls")[0]["claimedBy"] == "carol", "the invitation is not claimed")

        second, key = login(api, "Carol"), key_of(first)
        second.request("PATCH", "/api/v1/users/me", {"password": "battery staple"})
        refused(401, first, "GET", "/users/me")
        for survivor in (second, key, login(api, "carol", "battery staple")):
            survivor.get("/api/v1/users/me")

        wrong = {"name": "carol", "password": PASSWORD}
        unknown = refused(401, api, "POST", "/login", {**wrong, "name": "nobody"})
        for _ in range(5):
            check(refused(401, api, "POST", "/login", wrong)["detail"] == unknown["detail"], "names can be probed")
        # One attempt is restored each minute, which a slow machine may have waited for.
        answers = [failure(api.post, "/api/v1/login", wrong) for _ in range(3)]
        check(any(status == 429 and 0 < int(problem["retry"]) <= 60 for status, problem in answers), answers)
    stored = b"".join(p.read_bytes() for p in [node.log, *(folder / "node" / "records").rglob("*")] if p.is_file())
    check(b"$argon2id$v=19$m=19456,t=2,p=1$" in stored, "no Argon2id hash is stored")
    check(PASSWORD.encode() not in stored and key.token.encode() not in stored, "a secret is stored as it is")


def a_quota_holds_against_parallel_uploads_and_pins(folder):
    files = [random.Random(seed).randbytes(1000) for seed in range(60)]
    with devnet_node(folder) as (_, api, _):
        alice = create(api, "alice", quota=40_000)

        def add(data):
            try:
                return alice.upload("part", {"": data})
            except urllib.error.HTTPError as error:
                return check(error.code == 507, f"status {error.code}: {error.read()}")

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            made = {data: content for data, content in zip(files, pool.map(add, files), strict=True) if content}
        check(len(made) == 40, f"{len(made)} of 40 uploads fit")
        data, content = made.popitem()
        again = add(data)
        check(again, "the same CID counts twice")
        alice.post("/api/v1/pins", {"cid": content["cid"]})
        for removed in (content, again):
            alice.request("DELETE", f"/api/v1/contents/{removed['id']}")
        check(not add(b"x"), "a pin does not count")
        alice.request("DELETE", f"/api/v1/pins/{content['cid']}")
        check(add(b"x"), "a removal frees nothing")
        check(weir(api, "user", "ls")[0]["usedBytes"] == 39_001, weir(api, "user", "ls"))
        weir(api, "user", "set", "alice", "--quota", "1000B")
        check(not add(b"y"), "a lower quota is not applied")


def deletion_removes_the_data_and_survives_a_kill(folder):
    with devnet_node(folder) as (node, api, _):
        alice, bob = create(api, "alice"), create(api, "bob")
        plain = As(api, api.post("/api/v1/tokens", {"name": "laptop", "owner": "alice"})["token"])
        alice.post("/api/v1/buckets", {"name": "private"})
        made = [alice.upload(f"secret {i}", {"": b"%d" % i}, bucket="private") for i in range(20)]
        alice.post("/api/v1/pins", {"cid": made[0]["cid"]})
        shared = bob.upload("the same bytes", {"": b"0"})
        alice.post("/api/v1/collections", {"name": "album"})
        alice.post("/api/v1/collections/album/entries", {"path": "first", "content": made[0]["id"]})
        alice.post("/api/v1/s3/keys")
        alice.request("PUT", "/api/v1/queue/jobs/offload", {"every": "1d"})
        weir(api, "user", "rm", "alice", expect=2, json_lines=False)
        check("20 contents and 1 pins" in weir(api, "user", "rm", "alice", "--dry-run", json_lines=False), "dry run")
        alice.request("DELETE", "/api/v1/users/me")
        node.kill()
    with devnet_node(folder) as (_, api, watch):
        watch.wait_for(lambda e: e["kind"] == "user.deleted")
        for gone in (alice, plain):
            refused(401, As(api, gone.token), "GET", "/contents")
        left = [c for c in api.everything("/api/v1/contents", removed=1) if c["owner"] == "alice"]
        check(len(left) == 20 and all(c["state"] == "removed" and not c["name"] for c in left), left)
        check(not api.get("/api/v1/pins")["items"], "a pin is left")
        check(not api.get("/api/v1/buckets", name="private")["items"], "a bucket is left")
        check(not api.get("/api/v1/collections", owner="alice")["items"], "a collection is left")
        check(not api.get("/api/v1/s3/keys")["items"], "an S3 key is left")
        check(all(job["owner"] != "alice" for job in api.get("/api/v1/queue/jobs")["items"]), "a job is left")
        check([u["name"] for u in api.get("/api/v1/users")["items"]] == ["bob"], "the user is still listed")
        refused(409, api, "POST", "/users", {"name": "alice"})
        data = As(api, bob.token).request("GET", f"/api/v1/contents/{shared['id']}/data/", raw=True)
        check(data == b"0", "another user lost the same bytes")


def disabling_a_user_ends_the_open_watches(folder):
    with devnet_node(folder) as (_, api, _):
        headers = {"Authorization": f"Bearer {create(api, 'alice').token}"}
        request = urllib.request.Request(api.base + "/api/v1/watch?from=0", headers=headers)
        with urllib.request.urlopen(request, timeout=DEADLINE) as stream:
            next(line for line in stream if b"user.created" in line)
            api.request("PATCH", "/api/v1/users/alice", {"disabled": True})
            api.post("/api/v1/tokens", {"name": "later"})
            check(b"later" not in stream.read(), "the watch went on")


if __name__ == "__main__":
    run_tests([keys_have_levels_and_users_see_only_their_own, invited_people_register_and_log_in,
               a_quota_holds_against_parallel_uploads_and_pins, deletion_removes_the_data_and_survives_a_kill,
               disabling_a_user_ends_the_open_watches])
