#!/usr/bin/env python3
"""Leadership and leases follow what the members report: their chain, their disk and the sources that they see."""
import contextlib
import pathlib
import random

from support.cluster.contents import await_six_deals
from support.cluster.faults import ChainLink, add_without_mount
from support.cluster.fixture import Cluster, Member
from support.harness import check, run_tests, weir, write_tree
from support.ipfs.reachability import metric
from support.node.signals import refusing_writes
from support.polling import eventually
from support.warm.contract_proxy import ContractProxy

QUICK = ("--metric-interval", "200ms")


def reported(member: Member, field: str) -> dict[str, list[str]]:
    return {peer["name"]: peer[field] for peer in member.peers()["items"] if peer[field]}


def unassigned(member: Member) -> list[str]:
    return [each["id"].split(":")[1] for each in member.api.get("/api/v1/conditions")["items"] if each["code"] == "work-unassigned"]


def a_leader_that_loses_its_chain_hands_over(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *QUICK) as cluster:
        links = [ChainLink(cluster.options[-1]) for _ in range(2)]
        del cluster.options[-2:]
        a, b = (cluster.add("--chain", link.url) for link in links)
        cluster.fund()
        eventually(lambda: not reported(a, "lacks"), "both members to reach the chain")
        links[0].cut()
        eventually(lambda: cluster.leader() is b, "the handover")
        check(reported(b, "lacks") == {"a": ["chain"]} and not unassigned(a), f"{b.peers()}")
        (folder / "file").write_bytes(random.Random(1).randbytes(200_000))
        weir(a.api, "bucket", "create", "b", "--count", 1)
        await_six_deals(b, weir(a.api, "add", folder / "file", "--bucket", "b")[-1])
        eventually(lambda: metric(a, "weir_epoch") == metric(b, "weir_epoch"), "the member without a chain to take the leader's epoch")

        links[1].cut()
        eventually(lambda: unassigned(a) == unassigned(b) == ["chain"], "the condition")
        check(cluster.leader() is b, "the leadership moved to a member with the same trouble")


def a_leader_that_cannot_read_the_contracts_hands_over(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *QUICK, "--storage", "warm", "--warm-wait", "5m") as cluster:
        rpc, proxy = cluster.options[-1], ContractProxy(cluster)
        a = cluster.add()
        cluster.options[-1] = rpc
        b = cluster.add()
        eventually(lambda: proxy.getters["getPriceList"] > 0 and not reported(a, "lacks"), "both members to read the contracts")
        check(cluster.leader() is a, "the leadership has moved without a reason")
        proxy.broken = "getPriceList"
        eventually(lambda: cluster.leader() is b, "the handover")
        check(reported(b, "lacks") == {"a": ["contracts"]}, f"{b.peers()}")
        proxy.broken = ""
        eventually(lambda: not reported(b, "lacks"), "the recovery")


def a_full_leader_hands_over_and_takes_no_lease(folder: pathlib.Path) -> None:
    source = folder / "sources" / "survey"
    write_tree(source, {f"{i}": random.Random(i).randbytes(50_000) for i in range(12)})
    with Cluster(folder, 0, *QUICK, "--reference-root", source.parent, "--ack-replicas", 1, chain=False) as cluster:
        full = cluster.add("--disk-limit", "1B")
        full.api.upload("filler", {"": b"more than the limit"})
        eventually(lambda: unassigned(full) == ["disk"], "the condition")
        other = cluster.add()
        eventually(lambda: cluster.leader() is other, "the handover")
        weir(full.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "128KiB", "--watch")
        workers = {car["worker"].split("/")[0] for car in full.api.everything("/api/v1/datasets/survey/generations")}
        check(workers == {other.name} and not unassigned(full), f"{workers} generated the CARs")


def a_member_that_cannot_write_is_no_successor(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, *QUICK) as cluster:
        link = ChainLink(rpc := cluster.options[-1])
        del cluster.options[-2:]
        leader = cluster.add("--chain", link.url)
        stuck, able = sorted((cluster.add("--chain", rpc) for _ in range(2)), key=lambda member: member.id)
        eventually(lambda: all(peer["voter"] for peer in leader.peers()["items"]), "the votes")
        with refusing_writes(stuck):
            leader.api.post("/api/v1/collections", {"name": "c"})
            link.cut()
            eventually(lambda: reported(able, "lacks").get(stuck.name) == ["disk"], "the report")
            eventually(lambda: cluster.leader([leader, able]) is able, "the handover")
        eventually(lambda: reported(able, "lacks") == {leader.name: ["chain"]}, "the recovery")


def prepare_beside_a_missing_mount(folder: pathlib.Path, mount_point: str, then: str = "true") -> None:
    source = folder / "sources" / "survey"
    write_tree(source, {f"{'disk/' * (i % 2)}{i}": random.Random(i).randbytes(50_000) for i in range(24)})
    with Cluster(folder, 1, *QUICK, "--reference-root", source.parent, chain=False) as cluster:
        unmounted = add_without_mount(cluster, source / mount_point, then)
        weir(unmounted.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "128KiB", "--skip-unreadable",
             "--watch")
        made = unmounted.api.get("/api/v1/datasets/survey")
        check((made["state"], made["files"], made["skipped"], made["sourceMissing"]) == ("completed", 24, 0, False), f"{made}")
        eventually(lambda: reported(cluster.members[0], "missingSources") == {"unmounted": ["survey"]}, "the report")


def an_empty_mount_point_is_left_to_the_others(folder: pathlib.Path) -> None:
    prepare_beside_a_missing_mount(folder, ".")


def a_mount_point_with_a_stray_file_is_left_to_the_others(folder: pathlib.Path) -> None:
    prepare_beside_a_missing_mount(folder, ".", "echo > NOT-MOUNTED")


def a_missing_mount_inside_the_source_is_left_to_the_others(folder: pathlib.Path) -> None:
    prepare_beside_a_missing_mount(folder, "disk")


def a_worker_skips_no_file_that_another_member_can_read(folder: pathlib.Path) -> None:
    """Both members count as many entries, so only a failed read shows the difference. The first one only scans."""
    source = folder / "sources" / "survey"
    write_tree(source, {f"{i}": random.Random(i).randbytes(50_000) for i in range(24)})
    with Cluster(folder, 1, *QUICK, "--reference-root", source.parent, chain=False) as cluster:
        first = cluster.members[0]
        first.restart(WEIR_CRASH_AT="dataset.generated")
        with contextlib.suppress(OSError):
            first.api.post("/api/v1/datasets", {"name": "survey", "path": str(source), "dealSize": 131072, "skipUnreadable": True})
        first.wait_exit()
        config = folder / "no-workers.toml"
        config.write_text("[deal_preparation_worker]\nenabled = false\n")
        first.arguments += ["--config", str(config)]
        first.restart()
        other = add_without_mount(cluster, source, "for i in $(seq 24); do echo > other-$i; done")
        eventually(lambda: reported(first, "missingSources") == {other.name: ["survey"]}, "the report")
        del first.arguments[-2:]
        first.restart()
        made = weir(first.api, "prep", "status", "survey", "--watch")[0]
        check((made["state"], made["files"], made["skipped"]) == ("completed", 24, 0), f"{made}")


def a_source_that_no_member_sees_is_a_condition(folder: pathlib.Path) -> None:
    source = folder / "sources" / "survey"
    write_tree(source, {f"{i}": random.Random(i).randbytes(50_000) for i in range(4)})
    with Cluster(folder, 0, *QUICK, "--reference-root", source.parent, chain=False) as cluster:
        member = cluster.add(environment={"WEIR_CRASH_AT": "dataset.generated"})
        with contextlib.suppress(OSError):
            member.api.post("/api/v1/datasets", {"name": "survey", "path": str(source), "dealSize": 131072, "skipUnreadable": True})
        member.wait_exit()
        source.rename(folder / "away")
        source.mkdir()
        member.restart(WEIR_CRASH_AT="")
        eventually(lambda: unassigned(member) == ["source"], "the condition")
        (folder / "away").replace(source)
        made = weir(member.api, "prep", "status", "survey", "--watch")[0]
        check((made["state"], made["files"]) == ("completed", 4) and not unassigned(member), f"{made}")


def a_rescan_of_an_emptied_source_waits_for_an_entry(folder: pathlib.Path) -> None:
    source = folder / "sources" / "survey"
    write_tree(source, {"first": b"1"})
    with Cluster(folder, 2, *QUICK, "--reference-root", source.parent, chain=False) as cluster:
        member = cluster.members[0]
        weir(member.api, "prep", "start", "--name", "survey", "--path", source, "--deal-size", "128KiB", "--watch")
        (source / "first").unlink()
        member.api.post("/api/v1/datasets/survey/rescan")
        eventually(lambda: unassigned(member) == ["source"], "the condition")
        check(member.api.request("GET", "/api/v1/datasets/survey/data/first", raw=True) == b"1", "the earlier file differs")
        (source / ".keep").touch()
        made = weir(member.api, "prep", "status", "survey", "--watch")[0]
        check((made["state"], made["files"]) == ("completed", 2) and not unassigned(member), f"{made}")


if __name__ == "__main__":
    run_tests([a_leader_that_loses_its_chain_hands_over, a_leader_that_cannot_read_the_contracts_hands_over,
               a_full_leader_hands_over_and_takes_no_lease,
               a_member_that_cannot_write_is_no_successor,
               an_empty_mount_point_is_left_to_the_others, a_mount_point_with_a_stray_file_is_left_to_the_others,
               a_missing_mount_inside_the_source_is_left_to_the_others, a_worker_skips_no_file_that_another_member_can_read,
               a_source_that_no_member_sees_is_a_condition, a_rescan_of_an_emptied_source_waits_for_an_entry])
