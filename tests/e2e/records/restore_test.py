#!/usr/bin/env python3
"""A data folder after a restore, with a damaged journal, and on a disk that stays full."""
import contextlib
import json
import shutil

from support.clients.ffs_tenant import HOT, Tenant
from support.harness import DEADLINE, Api, Process, check, devnet_node, run_tests, test_tree, weir
from support.node.faults import answer, event, run_weir, six_with_six, small_disk
from support.servers.webhook_receiver import Receiver


def webhook_ids_are_not_reused_after_a_restore(folder):
    receiver = Receiver()
    with devnet_node(folder, "--private-webhooks") as (_, api, _w):
        tenant = Tenant(api)
        tenant.call("POST", f"{tenant.base}/webhooks", {"url": receiver.url, "events": ["job"]})
    shutil.copytree(folder / "node", folder / "backup", ignore=shutil.ignore_patterns("reserve", "*.sock"))
    runs = []
    for run in range(2):
        with devnet_node(folder, "--private-webhooks") as (_, api, _w):
            tenant, events = Tenant(api, made=tenant.made), []
            for number in range(4):
                tenant.push(tenant.stage(f"run {run}, file {number}".encode()), HOT)
                events += receiver.until("job.done")
            runs.append(({head["webhook-id"] for head, _, _ in events}, [told["data"]["revision"] for _, told, _ in events]))
        shutil.rmtree(folder / "node")
        shutil.copytree(folder / "backup", folder / "node")
    (first_ids, first_revisions), (second_ids, second_revisions) = runs
    check(min(second_revisions) < max(first_revisions), "the restore did not take the revisions back")
    check(not first_ids & second_ids, f"these ids name two events: {first_ids & second_ids}")


def a_salvaged_node_lists_its_loss_and_makes_deals(folder):
    data = folder / "node"
    with devnet_node(folder) as (node, api, watch):
        weir(api, "bucket", "create", "open")
        contents = [api.upload(f"content-{i}", test_tree(i, files=1, size=500), bucket="open") for i in range(4)]
        watch.wait_for(event("content.assigned", contents[-1]["id"]))
        node.kill()
    journal = next((data / "records/journal").iterdir())
    journal.write_bytes(journal.read_bytes().replace(b"content-1", b"#########", 1))
    refused = run_weir("store", "check", "--data", data, "--repair")
    check(refused.returncode == 1 and "--salvage" in refused.stderr, f"{refused}")
    report = weir(None, "store", "check", "--data", data, "--salvage", expect=1)[0]
    check([loss["kind"] for loss in report["lost"]] == ["transactions", "history"], f"{report}")
    check(f"content.stored {contents[1]['id']}" in report["lost"][0]["message"], f"{report}")
    check(weir(None, "store", "check", "--data", data)[0]["whole"], "damage remains")
    with devnet_node(folder) as (_, api, watch):
        watch.revision = report["lost"][1]["lastRevision"]
        weir(api, "bucket", "close", "open")
        for number, content in enumerate(contents):
            watch.wait_for(event("content.active", content["id"]))
            six_with_six(api, content["id"])
            weir(api, "get", content["cid"], "-o", folder / f"back{number}")


def fill(disk):
    with contextlib.suppress(OSError), open(disk / "ballast", "ab", buffering=0) as ballast:
        while True:
            ballast.write(bytes(65536))


@contextlib.contextmanager
def node_without_space(disk, log):
    """The log is kept outside the disk. The node must announce itself in addresses.json even if no byte is free."""
    listeners = [word for name in ("api", "gateway", "pieces") for word in (f"--{name}", "127.0.0.1:0")]
    node = Process("node", disk / "node", ["node", "--data", disk / "node", *listeners])
    node.log = log
    try:
        check(node.start().wait_ready(), f"the node does not start: {node.tail()}")
        yield node.child, Api(node.addresses["api"])
    finally:
        node.kill()


def a_node_restarts_on_a_full_disk_again_and_again(folder):
    """Another program takes all free space between the runs, until nothing is left of the node's reserve."""
    with small_disk(folder, 96) as disk:
        with node_without_space(disk, folder / "log") as (_, api):
            kept = api.upload("kept", {"file": b"kept"})["id"]
            spare = [api.upload(f"spare-{i}", {"file": bytes([i])})["id"] for i in range(3)]
        for run in range(6):
            if not spare:
                (disk / "node/reserve").unlink(missing_ok=True)
            (disk / "node/addresses.json").unlink(missing_ok=True)
            fill(disk)
            with node_without_space(disk, folder / "log") as (child, api):
                check(api.request("GET", f"/api/v1/contents/{kept}/data/file", raw=True) == b"kept", f"run {run}")
                if spare:
                    api.request("DELETE", f"/api/v1/contents/{spare.pop()}")
                else:
                    fill(disk)
                    status, problem = answer(api, "POST", "/api/v1/buckets", {"name": "refused"})
                    check(status == 507 and problem["code"] == "disk-full", f"run {run}: {status} {problem}")
                if run == 5:
                    (disk / "ballast").unlink()
                    api.upload("later", {"file": b"later"})
                elif run % 2 == 0:
                    child.terminate()
                    check(child.wait(DEADLINE) == 0, f"run {run} ended with {child.returncode}")
        with node_without_space(disk, folder / "log") as (_, api):
            names = sorted(content["name"] for content in api.everything("/api/v1/contents"))
            check(names == ["kept", "later"], f"the contents are {names}")
        done = run_weir("store", "check", "--data", disk / "node", "--json")
        check(json.loads(done.stdout)["whole"], f"{done}")


run_tests([webhook_ids_are_not_reused_after_a_restore, a_salvaged_node_lists_its_loss_and_makes_deals,
           a_node_restarts_on_a_full_disk_again_and_again])
