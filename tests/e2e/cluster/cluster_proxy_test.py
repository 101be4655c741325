#!/usr/bin/env python3
"""`weir proxy`, ipfs-cluster's REST API and its IPFS proxy."""
import base64
import concurrent.futures
import json
import pathlib
import random
import signal
import urllib.error
import urllib.request

from support.cluster.pins import cluster
from support.cluster.proxy import proxy
from support.harness import DEADLINE, Watch, check, run_tests, test_tree, weir, write_tree
from support.ipfs.dags import raw_cid
from support.node.processes import peak_memory
from support.polling import eventually_strict


def the_proxy_follows_members_and_streams(folder: pathlib.Path) -> None:
    with cluster(folder, 2, "--replication", 1) as c, proxy(c.members[0].api.base) as (api, pid):
        def answering() -> set[str]:
            return {api.get("/api/v1/cluster/health", brief=1)["member"] for _ in range(6)}

        a, b, third = *c.members, c.add()
        eventually_strict(lambda: answering() == {a.id, b.id, third.id}, "every member gets requests")
        watch = Watch()
        watch.attach(api)
        write_tree(folder / "tree", test_tree(1))
        added = weir(api, "add", folder / "tree")[-1]  # its requests must all reach one member
        watch.wait_for(lambda e: e["kind"] == "content.stored")
        watch.close()
        check(added["cid"] == weir(None, "cid", folder / "tree")[-1]["cid"], f"it added {added}")

        before, data = peak_memory(pid), random.Random(1).randbytes(1 << 20) * 32
        content = api.upload("large", {"": data})
        weir(api, "cluster", "pin", "add", content["cid"], "--replication", "all", "--wait")
        check(api.request("GET", f"/api/v1/contents/{content['id']}/data", raw=True) == data, "the download differs")
        check(peak_memory(pid) - before < 12 << 20, f"the proxy grew by {peak_memory(pid) - before} bytes")

        a.process.kill()  # the only member that the proxy was told of
        check(a.id not in answering(), "a dead member answered")
        a.start()
        eventually_strict(lambda: a.id in answering(), "the member gets requests again")
    weir(None, "proxy", "--listen", "192.0.2.1:0", "127.0.0.1:1", expect=2)


def call(base: str, method: str, path: str, token: str = "", body: bytes | None = None) -> tuple[int, list]:
    headers = {"Authorization": "Basic " + base64.b64encode(f"any:{token}".encode()).decode()} if token else {}
    if body is not None:
        headers["Content-Type"] = "multipart/form-data; boundary=edge"
        body = b'--edge\r\nContent-Disposition: form-data; name="file"; filename="f"\r\n\r\n' + body + b"\r\n--edge--\r\n"
    try:
        answer = urllib.request.urlopen(urllib.request.Request(base + path, body, headers, method=method), timeout=DEADLINE)
    except urllib.error.HTTPError as error:
        answer = error
    with answer:
        return answer.status, [json.loads(line) for line in answer.read().splitlines()]


def the_proxy_shows_writes_and_moves_reads_from_a_frozen_member(folder: pathlib.Path) -> None:
    with cluster(folder, 3) as c, proxy(c.members[0].api.base) as (api, _), concurrent.futures.ThreadPoolExecutor(6) as pool:
        def answering() -> set[str]:
            return set(pool.map(lambda _: api.get("/api/v1/cluster/health", brief=1)["member"], range(6)))

        def use_at_once(number: int) -> None:
            token = {"Authorization": "Bearer " + api.post("/api/v1/tokens", {"name": f"t{number}", "admin": True})["token"]}
            api.request("POST", "/api/v1/collections", {"name": f"c{number}"}, token)
            check(api.request("GET", f"/api/v1/collections/c{number}", headers=token)["name"] == f"c{number}", "another collection")

        eventually_strict(lambda: len(answering()) == 3, "every member gets requests")
        list(pool.map(use_at_once, range(100)))
        c.members[2].process.child.send_signal(signal.SIGSTOP)
        check(answering() <= {member.id for member in c.members[:2]}, "the frozen member has answered")
        c.members[2].process.kill()


def the_rest_api_and_the_ipfs_proxy_have_the_access_rules_of_the_api(folder: pathlib.Path) -> None:
    with cluster(folder, 2, "--cluster-api", "127.0.0.1:0", "--ipfs-proxy", "127.0.0.1:0") as c:
        a, b = c.members
        rest, ipfs = a.process.addresses["clusterApi"], a.process.addresses["ipfsProxy"]
        alice = a.api.post("/api/v1/tokens", {"name": "alice", "owner": "alice"})["token"]
        check(call(rest, "GET", "/health", "wrong")[0] == 204 and call(rest, "GET", "/pins", "wrong")[0] == 401, "no 401")
        check(call(rest, "GET", "/peers", alice)[0] == 403 and len(call(rest, "GET", "/peers")[1]) == 2, "wrong peers")
        status, (added,) = call(rest, "POST", "/add?raw-leaves=true&name=mine&stream-channels=false", alice, b"alice's")
        check(status == 200 and added[0]["cid"] == raw_cid(b"alice's"), f"it added {added}")
        (own,) = call(rest, "GET", "/pins?filter=pinned", alice)[1]
        check([p["status"] for p in own["peer_map"].values()] == ["pinned"] * 2 and own["name"] == "mine", f"it is {own}")
        check(call(rest, "GET", f"/pins?filter=error&cids={own['cid']}", alice)[1][0]["cid"] == own["cid"], "`cids` is filtered")
        status, (problem,) = call(rest, "DELETE", f"/pins/{own['cid']}")
        check(status == problem["code"] == 404 and call(rest, "GET", "/allocations")[1] == [], "the operator has that pin")
        for path in ("/pins/nonsense", f"/pins/{own['cid']}?replication=x", f"/pins/{own['cid']}?mode=some"):
            check(call(rest, "POST", path)[0] == 400, f"{path} was accepted")

        missing = [raw_cid(bytes([i % 256, i // 256])) for i in range(300)]
        check(call(ipfs, "POST", "/api/v0/pin/add?arg=" + "&arg=".join(missing[:150]))[0] == 200, "pin add failed")
        check(call(ipfs, "POST", "/api/v0/pin/add?arg=" + "&arg=".join(missing[150:]))[0] == 200, "pin add failed")
        check(sorted(p["cid"] for p in call(rest, "GET", "/allocations")[1]) == sorted(missing), "the pages differ")
        check(call(ipfs, "POST", f"/api/v0/pin/rm?arg={missing[0]}")[1] == [{"Pins": missing[:1]}], "pin rm failed")
        check(set(call(ipfs, "POST", "/api/v0/pin/ls")[1][0]["Keys"]) == set(missing[1:]), "pin ls differs")
        cid = call(ipfs, "POST", "/api/v0/add", body=b"through the proxy")[1][0]["Hash"]
        check(a.holders(cid) == {a.id, b.id}, "the file was acknowledged with one copy")
        check(call(ipfs, "POST", "/api/v0/id")[1][0]["ID"] == a.id, "other commands are not served")


def add_has_the_options_and_the_output_of_ipfs_cluster(folder: pathlib.Path) -> None:
    with cluster(folder, 1, "--cluster-api", "127.0.0.1:0", "--ipfs-proxy", "127.0.0.1:0") as c:
        rest, ipfs = (c.members[0].process.addresses[name] for name in ("clusterApi", "ipfsProxy"))
        root = raw_cid(b"hello")
        expected = [{"name": "f", "cid": None, "size": None, "bytes": 5}, {"name": "f", "cid": root, "size": 5, "bytes": None}]
        path = "/add?raw-leaves=true&progress=true&no-pin=true&mode=direct"
        check((got := call(rest, "POST", path, body=b"hello")) == (200, expected), f"the lines are {got}")
        check((got := call(rest, "POST", path + "&stream-channels=false", body=b"hello")) == (200, [expected]), f"the array is {got}")
        check(call(rest, "POST", "/add?silent=true&no-pin=true&stream-channels=false", body=b"hello") == (200, [[]]), "not silent")
        check(call(rest, "GET", "/allocations")[1] == [], "no-pin made a pin")
        (trickle,), (balanced,) = (call(rest, "POST", f"/add?layout={name}", body=b"hello")[1] for name in ("trickle", "balanced"))
        (kubo,) = call(ipfs, "POST", "/api/v0/add?trickle=true", body=b"hello")[1]
        check(kubo == {"Name": "f", "Hash": trickle["cid"], "Size": str(trickle["size"])}, f"{kubo} is not {trickle}")
        check(trickle["cid"] != balanced["cid"], "the layout was ignored")


if __name__ == "__main__":
    run_tests([the_proxy_follows_members_and_streams, the_rest_api_and_the_ipfs_proxy_have_the_access_rules_of_the_api,
               add_has_the_options_and_the_output_of_ipfs_cluster, the_proxy_shows_writes_and_moves_reads_from_a_frozen_member])
