#!/usr/bin/env python3
"""The generated Cap'n Proto methods, called with pycapnp. Skipped where that cannot be installed."""
import asyncio
import functools
import importlib
import json
import random
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from urllib import request

from support.accounts.users import As, create, key_of
from support.clients.capnp_client import capnp, finish
from support.clients.guide_runner import Reader, commands_of, page_text
from support.cluster.fixture import Cluster
from support.harness import DEADLINE, ROOT, Api, Process, check, devnet_node, run_tests, weir, write_tree

sys.path.append(str(ROOT / "tests/interop"))
base, ops = (capnp.load(str(ROOT / f"messages/rpc/{name}.capnp"), imports=[capnp.__path__[0] + "/.."])
             for name in ("weir", "operations"))

READING_POSTS = ("contents.check", "catalog.check", "files.stream", "ffs.configValidate", "ffs.verify")


def on_a_node(test):
    """Runs a coroutine that takes a client, the HTTP API and the test's folder."""
    @functools.wraps(test)
    def run(folder):
        (folder / "sources").mkdir()
        with devnet_node(folder, "--reference-root", folder / "sources") as (node, api, _):
            finish(test(Client(node), api, folder))
            check(node.stop() == 0, f"the node did not stop cleanly: {node.tail()}")
    return run


class Client:
    def __init__(self, node):
        self.socket, self.connection = node.addresses["socket"], None

    async def open(self, token=""):
        self.connection = self.connection or capnp.TwoPartyClient(await capnp.AsyncIoStream.create_unix_connection(self.socket))
        return (await self.connection.bootstrap().cast_as(ops.Bootstrap).open(token)).api


class Sink(base.ByteSink.Server):
    def __init__(self):
        self.data, self.closed = b"", False

    async def write(self, data, **_):
        self.data += data

    async def close(self, **_):
        self.closed = True


class Source(ops.ByteSource.Server):
    """Raises an exception instead of a part that is None."""

    def __init__(self, *parts):
        self.parts = [*parts, b""]

    async def read(self, **_):
        if (part := self.parts.pop(0)) is None:
            raise OSError("the disk failed")
        return part


class Watcher(base.Watcher.Server):
    def __init__(self):
        self.changes, self.end = asyncio.Queue(), asyncio.get_running_loop().create_future()

    async def changed(self, transaction, **_):
        for change in transaction.changes:
            view = change.view.as_struct(ops.Record).to_dict() if change._has("view") else None
            self.changes.put_nowait((change.table, change.key, view))

    async def ended(self, problem, **_):
        self.end.set_result(problem.code)

    async def until(self, table, key, deleted=False):
        seen = []
        while not seen or (seen[-1][0], seen[-1][1], seen[-1][2] is None) != (table, key, deleted):
            seen.append(await self.changes.get())
        return seen


async def code_of(call):
    try:
        await call
    except capnp.KjException as problem:
        return problem.description.removeprefix("remote exception: ").partition(":")[0]
    return "none"


async def refused(code, call):
    check((got := await code_of(call)) == code, f"expected {code}, got {got}")


async def download(method, wanted, **options):
    sink = Sink()
    done = await method(wanted, sink=sink, **options)
    check(sink.closed and done.sent == len(sink.data), f"{done.sent} bytes were sent, {len(sink.data)} arrived")
    return sink.data


def the_manuals_program_runs_on_a_follower(folder):
    write_tree(folder / "sources/archive", {"a.bin": random.Random(1).randbytes(400_000)})
    (folder / "tour.py").write_text(importlib.import_module("document").lines_of("py"))
    with Cluster(folder, 2, "--metric-interval", "200ms", "--reference-root", folder / "sources") as cluster:
        cluster.fund()
        follower = cluster.followers()[0]
        weir(follower.api, "provider", "refresh")
        done = subprocess.run([sys.executable, folder / "tour.py", ROOT / "messages/rpc", follower.addresses["socket"],
                               folder / "sources/archive"], capture_output=True, text=True, timeout=3 * DEADLINE, check=False)
        check(done.returncode == 0, done.stdout + done.stderr)
        check(done.stdout.splitlines() == ["users name ann", "collections entries 2", "datasets state completed",
                                           "replications state completed", *["replicas state held"] * 2], done.stdout)
        check(follower.api.get("/api/v1/replications/archive")["activeDeals"] >= 2, "the replication has no deals")
        check([pin["owner"] for pin in follower.api.everything("/api/v1/cluster/pins")] == ["ann"], "the pin")


def the_readmes_client_prints_job_states(folder):
    section = re.search(r"^## Subscribe to job states\n(.*?)^## ", page_text("README.md"), re.DOTALL | re.MULTILINE)[1]
    program = re.search(r"```python\n(.*?)```", section, re.DOTALL)[1]
    write_tree(folder, {"jobs.py": program.encode(), "README.md": page_text("README.md").encode()})
    (folder / "messages").symlink_to(ROOT / "messages")
    start_node, create_tenant, start_client, *push = commands_of(section)
    with Reader(folder) as reader, ThreadPoolExecutor() as pool:
        reader.do(start_node)
        token = reader.shell(create_tenant).split()[1]
        command = start_client.replace("python3", f"exec {sys.executable}").replace("TOKEN", token)
        client = subprocess.Popen(["bash", "-c", command], cwd=folder, env=reader.environment, stdout=subprocess.PIPE, text=True)
        try:
            def next_line():
                return pool.submit(client.stdout.readline).result(DEADLINE)
            check(next_line().startswith("Watching from revision "), "the client did not subscribe")
            job = [reader.shell(re.sub(r"\bTOKEN", token, line)) for line in push][-1]
            while not (line := next_line()).endswith(" done\n"):
                check(re.fullmatch(rf"{job} baf\w+ (queued|inProgress)\n", line), f"the client printed {line!r}")
            check(line.startswith(job), line)
            reader.node.stop()
            check(client.wait(DEADLINE) == 1, "the client does not report the end of its node")
        finally:
            client.kill()


@on_a_node
async def every_method_checks_its_caller_as_http_does(client, api, _folder):
    reference, schema = ((ROOT / path).read_text() for path in ("docs/reference/api.md", "messages/rpc/operations.capnp"))
    rules = re.findall(r"### `(\w+) [^\n]*\n\n[^\n]*\n\n`([\w.]+)`\. (For [^.]*|No API token)", reference)
    rules = {name: (verb, rule) for verb, name, rule in rules}
    methods = []
    for interface, body in re.findall(r"\ninterface (\w+)Api .*?\{(.*?)\n\}", schema, re.S):
        found = re.findall(r"\n  (\w+) @[^\n]*\n  #[^\n]*\n  # `([\w.]+)`", body)
        methods += [(interface[0].lower() + interface[1:], method, *rules[name]) for method, name in found]
    check(len(methods) > 150, f"only {len(methods)} methods were found")
    ann = create(api, "ann")
    operator, user = await client.open(), await client.open(ann.token)
    reader = await client.open(key_of(ann, level="read").token)
    tenant = await client.open(api.post("/api/v1/ffs/instances", {"name": "north"})["token"])
    for capability, method, verb, rule in methods:
        def call(who, capability=capability, method=method):
            return code_of(getattr(getattr(who, capability), method)())
        name = f"{capability}.{method}"
        check((await call(user) == "forbidden") == (rule == "For the operator"), f"{name} with a user's key: {rule}")
        if rule in ("For the operator", "For a user and the operator"):
            check(await call(tenant) == "forbidden", f"{name} takes an FFS token")
        if verb != "GET" and name not in READING_POSTS:
            check(await call(reader) == "forbidden", f"{name} takes a read-only key")
        else:
            check((code := await call(operator)) not in ("forbidden", "internal"), f"{name} answers the operator with {code}")
    api.request("PATCH", "/api/v1/users/ann", {"disabled": True})
    await refused("unauthenticated", user.collections.list())


@on_a_node
async def requests_are_validated_and_absent_differs_from_zero(client, api, _folder):
    operator = await client.open()
    await operator.users.create({"name": "ann", "quota": 5000})
    check((await operator.users.change({"name": "ann", "admin": {"value": False}})).quota == 5000, "an absent quota changed it")
    check((await operator.users.change({"name": "ann", "quota": {"value": 0}})).quota == 0, "a quota of 0 was ignored")
    await operator.collections.create({"name": "c", "description": "text"})
    check((await operator.collections.change({"id": "c", "name": "d"})).description == "text", "an absent text changed it")
    changed = await operator.collections.change({"id": "d", "description": ""})
    check(changed.description == "", "an empty text was ignored")
    tenant = await client.open(api.post("/api/v1/ffs/instances", {"name": "north"})["token"])
    await tenant.ffs.configSet({"config": '{"cold": {"repFactor": 3}}'})
    config = await tenant.ffs.configSet({"config": '{"hot": {"allowUnfreeze": true}}'})
    check((config.cold.repFactor, config.hot.allowUnfreeze) == (3, True), "a change reset a member that it did not name")
    await refused("invalid-argument", tenant.ffs.configSet({"config": "[]"}))
    for bad in (operator.collections.create({}), operator.collections.get({}), operator.collections.list({"limit": 0}),
                operator.blocks.put({"codec": "zip"}), operator.entries.download({"id": "d", "path": "x"}),
                operator.entries.put({"id": "d", "path": "x"}, body=b"x", source=Source())):
        await refused("invalid-argument", bad)
    await refused("too-large", operator.collections.create({"name": "x" * 2_000_000}))
    check((await operator.node.get()).version == api.get("/api/v1/node")["version"], "the node's version")


@on_a_node
async def an_upload_keeps_the_order_of_its_calls_and_ends_once(client, api, _):
    connection = capnp.TwoPartyClient(await capnp.AsyncIoStream.create_unix_connection(client.socket))
    storing = (await connection.bootstrap().cast_as(base.Weir).authenticate(create(api, "ann").token)).session.storing
    await refused("invalid-argument", storing.upload({"name": "many", "copies": 65}))
    await refused("not-found", storing.upload({"name": "lost", "bucket": "none"}))
    upload = (await storing.upload({"name": "tree"})).upload
    await upload.symlink("link", "file")
    sink = (await upload.file("file")).sink
    await sink.write(b"hello")
    await sink.close()
    empty, commit = upload.folder("empty"), upload.commit()
    await empty
    content = (await commit).content
    names = [entry["name"] for entry in api.get(f"/api/v1/contents/{content.id}/files")["entries"]]
    check(content.owner == "ann" and names == ["empty", "file", "link"], f"{content.owner} has {names}")
    await refused("not-found", upload.commit())
    abandoned = (await storing.upload({"name": "abandoned"})).upload
    await abandoned.abandon()
    await refused("not-found", abandoned.folder("late"))


@on_a_node
async def bytes_go_in_and_out(client, api, folder):
    operator, data = await client.open(), random.Random(2).randbytes(7_000_000)
    collection = await operator.collections.create({"name": "c"})
    big, small = {"id": "c", "path": "big"}, {"id": "c", "path": "small"}
    await operator.entries.put(small, body=b"hello")
    entry = await operator.entries.put(big, source=Source(data[:4_000_000], data[4_000_000:4_000_001], data[4_000_001:]))
    check(api.request("GET", "/api/v1/collections/c/data?path=big", raw=True) == data, "HTTP reads other bytes")
    check(await download(operator.entries.download, big) == data, "the download differs")
    check(await download(operator.entries.download, big, offset=1_000_000, length=300_000) == data[1_000_000:1_300_000], "a range")
    await refused("invalid-range", download(operator.entries.download, small, offset=6))
    await refused("already-exists", operator.entries.put(small, source=Source(b"other")))
    broken = operator.entries.put({"id": "c", "path": "half"}, source=Source(data[:3_000_000], None))
    check(await code_of(broken) != "none", "an upload succeeded although its source failed")
    await refused("not-found", operator.entries.get({"id": "c", "path": "half"}))

    block = await operator.blocks.put({}, body=b"a block")
    check(await download(operator.blocks.get, {"cid": block.cid}) == b"a block", "the block differs")
    await refused("invalid-range", download(operator.blocks.get, {"cid": block.cid}, offset=1))
    await refused("too-large", operator.blocks.put({}, body=data[:3_000_000]))
    car = await download(operator.files.export, {"id": entry.content})
    ann = await client.open(create(api, "ann").token)
    await refused("not-found", download(ann.entries.download, {"id": collection.id, "path": "big"}))
    await refused("not-found", download(ann.blocks.get, {"cid": block.cid}))
    imported = await getattr(ann.blocks, "import")({}, source=Source(car[:3_000_000], car[3_000_000:6_000_000], car[6_000_000:]))
    check(list(imported.roots) == [entry.cid], f"the CAR's roots are {imported.roots}")

    write_tree(folder / "sources/set", {"a.bin": data[:1_500_000]})
    weir(api, "prep", "start", "--name", "set", "--path", folder / "sources/set", "--deal-size", "4MiB", "--watch")
    check(await download(operator.datasets.download, {"id": "set", "path": "a.bin"}) == data[:1_500_000], "a data set's file")
    piece = (await operator.datasets.generations({"id": "set"})).items[0].pieceCid
    check(await download(operator.datasets.car, {"id": "set", "cid": piece})
          == api.request("GET", f"/api/v1/datasets/set/cars/{piece}", raw=True), "a data set's CAR")


@on_a_node
async def a_watch_shows_a_user_only_their_records_and_no_secret(client, api, _folder):
    users = {name: create(api, name, password="a long password") for name in ("bob", "ann")}
    secrets = [api.post("/api/v1/invitations", {"code": "open-sesame"})["code"], "argon2", "sha256 "]
    for user in users.values():
        made = user.post("/api/v1/collections", {"name": "c"})["id"]
        user.request("PUT", "/api/v1/collections/c/data?path=a", b"a")
        secrets.append(user.post("/api/v1/s3/keys")["secretKey"])
        user.post("/api/v1/collections/c/shares", {"path": "a"})
    gone = users["ann"].post("/api/v1/collections", {"name": "gone"})["id"]
    users["ann"].request("DELETE", "/api/v1/collections/gone")
    seen = {}
    for name, token in (("operator", ""), ("ann", users["ann"].token)):
        watcher = Watcher()
        watch = await (await client.open(token)).session.reading.watch({"allRecords": True}, 0, watcher)
        seen[name] = await watcher.until("collections", gone, deleted=True)
        await watch.subscription.cancel()
    tables = {"users", "s3-keys", "share-links", "collections", "collection-entries", "contents"}
    check(tables | {"tokens", "invitations"} <= {table for table, _, _ in seen["operator"]}, "the operator misses a table")
    check(tables <= {table for table, _, _ in seen["ann"]} <= tables | {"providers", "buckets"}, f"ann sees {seen['ann']}")
    check([key for table, key, _ in seen["ann"] if table == "collection-entries"] == [f"{made}/a"], "ann's entries")
    check("'bob'" not in str(seen["ann"]) and "'bob'" in str(seen["operator"]), "ann sees a record of bob")
    shown = re.findall(rf".{{0,80}}(?:{'|'.join(map(re.escape, secrets))}|\b[0-9a-f]{{64}}\b)", str(seen))
    check(not shown, f"a secret is shown: {shown}")

    over_http = []
    with request.urlopen(request.Request(api.base + "/api/v1/watch?from=0&records=1",
                                         headers={"Authorization": f"Bearer {users['ann'].token}"}), timeout=DEADLINE) as stream:
        while len(over_http) < len(seen["ann"]):
            if (line := stream.readline()).startswith(b"data:"):
                over_http += [(change["table"], change["key"]) for change in json.loads(line[5:]).get("changes", [])]
    check(over_http == [change[:2] for change in seen["ann"]], f"HTTP shows {over_http}")


def tokens_of_an_auth_server_work_until_they_are_revoked(folder):
    server = Process("auth", folder / "auth", ["auth-server", "--data", folder / "auth", "--api", "127.0.0.1:0"]).start()

    async def use(client, api, auth):
        token = create(auth, "ann").token
        ann = await client.open(token)
        await ann.collections.create({"name": "c"})
        check([c["owner"] for c in As(api, token).everything("/api/v1/collections")] == ["ann"], "the collection's owner")
        await refused("forbidden", ann.tokens.list())
        await refused("unauthenticated", client.open("weir_unknown"))
        watcher = Watcher()
        watch = await ann.session.reading.watch({}, 0, watcher)
        auth.request("PATCH", "/api/v1/users/ann", {"disabled": True})
        check(await watcher.end == "unauthenticated" and watch.revision > 0, "the watch ended for another reason")
        await refused("unauthenticated", ann.collections.list())
        await refused("unauthenticated", ann.session.reading.listContents())
        other = create(auth, "bob").token
        server.kill()
        await refused("overloaded", client.open(other))

    try:
        check(server.wait_ready(), server.tail())
        with devnet_node(folder, "--auth-url", server.addresses["api"]) as (node, api, _):
            finish(use(Client(node), api, As(Api(server.addresses["api"]), (folder / "auth/admin-token").read_text().strip())))
    finally:
        server.kill()


@on_a_node
async def versions_locks_and_warm_storage_keep_their_rules(client, api, _folder):
    tokens = {name: api.post("/api/v1/tokens", {"name": name, "owner": name})["token"] for name in ("ann", "bob")}
    ann, bob, operator = await client.open(tokens["ann"]), await client.open(tokens["bob"]), await client.open()
    made = await ann.collections.create({"name": "files", "objectLock": True, "lockMode": "governance", "lockDays": 1})
    for body in (b"first", b"second"):
        api.request("PUT", "/api/v1/collections/files/data?path=a&overwrite=1", body, headers={"Authorization": "Bearer " + tokens["ann"]})
    listed = await ann.entries.versions({"id": made.id})
    check([item.size for item in listed.items] == [6, 5], f"{listed}")
    check((await ann.node.resolve({"name": "files/a"})).id == made.id, "the name does not resolve")
    await refused("not-found", bob.node.resolve({"name": "files/a"}))
    await refused("not-found", bob.entries.versions({"id": made.id}))
    oldest = {"id": made.id, "path": "a", "version": listed.items[1].version}
    await refused("forbidden", ann.entries.removeVersion({**oldest, "bypassGovernance": True}))
    await refused("forbidden", operator.entries.removeVersion(oldest))
    await operator.entries.removeVersion({**oldest, "bypassGovernance": True})
    check(len((await ann.entries.versions({"id": made.id})).items) == 1, "the version is still there")

    await operator.users.create({"name": "ann", "maxCopies": {"value": 2}})
    await refused("forbidden", ann.collections.create({"name": "many", "copies": {"value": 3}}))
    appender = await client.open(api.post("/api/v1/users/ann/keys", {"level": "append"})["token"])
    await appender.entries.remove({"id": made.id, "path": "a"})
    marker = (await appender.entries.versions({"id": made.id})).items[0]
    await refused("forbidden", appender.entries.removeVersion({**oldest, "version": marker.version}))

    await refused("forbidden", ann.warm.budget({"amount": "5USDFC"}))
    await operator.warm.budget({"amount": "5USDFC"})
    account, over_http = await operator.warm.get({"refresh": True}), api.get("/api/v1/warm")
    check(account.ethAddress == over_http["ethAddress"] and len(account.budgets) == len(over_http["budgets"]) == 1, f"{account}")


if __name__ == "__main__":
    run_tests([every_method_checks_its_caller_as_http_does, requests_are_validated_and_absent_differs_from_zero, bytes_go_in_and_out,
               an_upload_keeps_the_order_of_its_calls_and_ends_once,
               a_watch_shows_a_user_only_their_records_and_no_secret, tokens_of_an_auth_server_work_until_they_are_revoked,
               the_manuals_program_runs_on_a_follower, the_readmes_client_prints_job_states,
               versions_locks_and_warm_storage_keep_their_rules])
