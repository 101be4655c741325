#!/usr/bin/env python3
"""Clusters whose members have only the role api or only the role core."""
import json
import pathlib
import random
import re
import urllib.error

from support.clients.ffs_tenant import BOTH, Tenant
from support.cluster.contents import await_six_deals, content_of
from support.cluster.fixture import Cluster, Member
from support.harness import check, run_tests, weir, write_tree
from support.polling import eventually

QUICK = ("--metric-interval", "200ms")
DATA = random.Random(1).randbytes(200_000)

# A member with the role api has no piece files. The operations that need these actors run on the leader.
NEED_PIECE_FILES = {"piece_builder", "piece_host", "piece_prover", "piece_stager", "transfer_monitor"}


def running(member: Member) -> set[str]:
    return {each["name"] for each in member.api.get("/api/v1/debug/services")["services"] if each["running"]}


def every_layout_runs_the_actors_that_operations_ask(folder: pathlib.Path) -> None:
    """An operation runs on the member that is asked or on the leader. Members with both roles have all its actors."""
    with Cluster(folder, 2, *QUICK) as cluster:
        both_leader, both = cluster.members
        api, core = cluster.add("--role", "api"), cluster.add("--role", "core")
        eventually(lambda: {"ffs", "leader_jobs"} <= running(both_leader), "the leader's actors")
        on_leader = {each["name"] for each in both_leader.api.get("/api/v1/debug/services")["services"]}
        on_follower = {each["name"] for each in both.api.get("/api/v1/debug/services")["services"] if not each["leaderOnly"]}
        eventually(lambda: on_follower <= running(core), f"a core member to run {on_follower - running(core)}")
        eventually(lambda: on_follower - NEED_PIECE_FILES <= running(api), f"an api member to run {on_follower - running(api)}")
        eventually(lambda: all(peer["voter"] for peer in core.peers()["items"] if peer["id"] == core.id), "a vote")
        weir(core.api, "cluster", "transfer", core.id)
        eventually(lambda: on_leader <= running(core), f"a core leader to run {on_leader - running(core)}")


def refusals_by_role(member: Member, values: dict[str, str]) -> list[str]:
    """Sends each request of the operation table that ends by itself and concerns only the cluster's own data."""
    refused = []
    for template, verbs in member.api.get("/api/v1/openapi.json")["paths"].items():
        if not (resource := re.match(r"/api/v1/([\w-]+)", template)) or re.search("watch|events|await|routing|names|devnet", template):
            continue
        known = {**values, "id": values.get(resource[1], "unknown")}
        path = re.sub(r"{(\w+)\*?}", lambda name, known=known: known.get(name[1], "unknown"), template)
        writes = resource[1] in {"blocks", "buckets", "collections", "contents", "datasets", "ffs", "pieces", "pins", "store", "uploads"}
        for verb in sorted(verbs.keys() & ({"get", "post", "put", "patch"} if writes else {"get"})):
            try:
                member.api.request(verb.upper(), path, None if verb == "get" else {}, raw=True)
            except urllib.error.HTTPError as error:
                if "role" in (detail := json.load(error).get("detail", "")):
                    refused.append(f"{verb} {template}: {detail}")
    return refused


def api_and_core_members_offload_prove_and_run_ffs(folder: pathlib.Path) -> None:
    write_tree(folder / "sources" / "survey", {"a": b"a"})
    with Cluster(folder, 0, *QUICK) as cluster:
        api, core = cluster.add("--role", "api"), cluster.add("--role", "core", "--reference-root", folder / "sources")
        eventually(lambda: cluster.leader() is core, "the core member to lead")
        cluster.fund()
        (folder / "file").write_bytes(DATA)
        bucket = weir(api.api, "bucket", "create", "b", "--count", 1)[0]
        content = weir(api.api, "add", folder / "file", "--bucket", "b")[-1]
        await_six_deals(api, content)
        proofs = api.api.get(f"/api/v1/contents/{content['id']}/proof")
        check(proofs == core.api.get(f"/api/v1/contents/{content['id']}/proof"), "the members give different proofs")
        eventually(lambda: api.api.post(f"/api/v1/contents/{content['id']}/offload"), "the offload")
        check(not content_of(api, content)["local"], "the content is still local")
        check(api.api.request("GET", f"/api/v1/contents/{content['id']}/data/", raw=True) == DATA, "the content differs")

        tenant = Tenant(api.api)
        cluster.control.post("/devnet/fund", {"address": tenant.made["wallet"], "amount": "1000FIL"})
        cid = tenant.stage(DATA[1:])
        tenant.done(tenant.push(cid, BOTH))
        check(tenant.data(cid) == DATA[1:], "the hot copy differs")
        weir(api.api, "prep", "start", "--name", "survey", "--path", folder / "sources" / "survey", "--watch")

        values = {"contents": content["id"], "buckets": bucket["id"], "datasets": "survey", "index": "0", "path": "",
                  "collections": api.api.post("/api/v1/collections", {"name": "c"})["id"], "cid": cid,
                  "piece": proofs["proofs"][0]["pieceCid"], "instance": tenant.made["id"]}
        for member in (api, core):
            check(not (refused := refusals_by_role(member, values)), f"{member.name} refuses {refused}")


if __name__ == "__main__":
    run_tests([every_layout_runs_the_actors_that_operations_ask, api_and_core_members_offload_prove_and_run_ffs])
