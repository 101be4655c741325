#!/usr/bin/env python3
"""The URLs from which providers download CARs: prefixes that lead to the node, URLs that fail, and members that serve their share."""
import pathlib
import random

from support.cluster.faults import add_without_mount
from support.cluster.fixture import Cluster
from support.cluster.hosts import OutsideAddress, add_server
from support.datasets.node import Node, running, until
from support.datasets.services import config, deals_of, folder_handler, serving
from support.harness import check, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.polling import eventually


def problem_of(node: Node) -> str:
    return node.api.get("/api/v1/replications/set")["problem"]["message"]


def a_prefix_that_leads_to_the_node_gets_tokens_and_padding(folder: pathlib.Path) -> None:
    outside = OutsideAddress()
    text = f'[replication_service]\nhttp_url_prefix = "{outside.url}"\n[http_hosting_service]\nenabled = true'
    with running(folder, "--devnet", *config(folder, text)) as node:
        outside.lead_to(node.process)
        for name, options in (("private", []), ("public", ["--public"])):
            write_tree(node.sources / name, {"a": random.Random(name).randbytes(200_000)})
            node.prepare(name, *options)
            done = node.weir("rep", "start", "--dataset-id", name, "--min-replicas", 1, "--watch")[0]
            check((done["state"], done["urlPrefix"]) == ("completed", outside.url), f"{done}")
            check(all(deal["state"] == "active" and deal["bytesServed"] for deal in deals_of(node, name)), f"{deals_of(node, name)}")
        check(outside.carried > 400_000, "the providers did not use the prefix")


def a_missing_or_short_file_on_another_server_is_a_problem(folder: pathlib.Path) -> None:
    with serving(folder_handler(folder / "cars")) as server, running(folder, "--devnet") as node:
        write_tree(node.sources / "set", {"a": random.Random(1).randbytes(200_000)})
        node.prepare("set")
        node.weir("devnet", "set", "f01000", "queued=on")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--url-prefix", server, "--criteria", "provider == f01000")
        until("the missing file", lambda: server in problem_of(node) and "404" in problem_of(node), node)
        node.weir("prep", "export", "set", "--for-deals", "-o", folder / "exported")
        cars = list((folder / "exported").glob("*.car"))
        write_tree(folder / "cars", {car.name: car.read_bytes()[:1000] for car in cars})
        until("the short file", lambda: "has 1000 bytes" in problem_of(node), node)
        for car in cars:
            car.replace(folder / "cars" / car.name)
        node.weir("devnet", "set", "f01000", "queued=off")
        done = node.weir("rep", "status", "set", "--watch")[0]
        check((done["state"], done["problem"]["code"]) == ("completed", "none"), f"{done}")


def a_public_url_that_leads_elsewhere_is_a_problem(folder: pathlib.Path) -> None:
    outside = OutsideAddress()
    with running(folder, "--devnet", "--public-url", outside.url) as node:
        outside.lead_to(node.process, "gateway")
        write_tree(node.sources / "set", {"a": random.Random(1).randbytes(200_000)})
        node.prepare("set")
        node.weir("rep", "start", "--dataset-id", "set", "--min-replicas", 1)
        until("the problem", lambda: outside.url in problem_of(node) and "--public-url" in problem_of(node), node)


def share_cars(folder: pathlib.Path, *options: str) -> None:
    """The leader cannot read the source."""
    source = folder / "sources" / "survey"
    write_tree(source, {f"{i:02}": random.Random(i).randbytes(200_000) for i in range(12)})
    with Cluster(folder, 0, "--metric-interval", "200ms") as cluster:
        leader, leader_address = add_server(cluster)
        servers = [add_server(cluster, "--reference-root", source.parent) for _ in range(2)]
        cluster.fund()
        weir(servers[0][0].api, "prep", "start", "--name", "set", "--path", source, "--deal-size", "256KiB", "--watch", *options)
        if options:
            eventually(lambda: any(peer["missingSources"] for peer in leader.peers()["items"]), "the leader's report")
        done = weir(leader.api, "rep", "start", "--dataset-id", "set", "--min-replicas", 1, "--watch")[0]
        check(done["state"] == "completed" and done["total"] > 12, f"{done}")
        sent = [leader_address.carried, *(address.carried for _, address in servers)]
        check(max(sent) <= 0.6 * sum(sent), f"the members have sent {sent} bytes")
        failed = [deal for deal in leader.api.everything("/api/v1/deals") if deal["state"] != "active"]
        check(not failed, f"{failed}")
        if options:
            check(leader_address.carried < 300_000, "the leader has served more than the index")
            eventually(lambda: all(len(list(m.folder.glob("pieces/baga*"))) <= 1 for m in cluster.members), "the deletion of the CARs")


def members_with_their_own_urls_share_the_stored_cars(folder: pathlib.Path) -> None:
    share_cars(folder)


def members_that_see_the_source_generate_their_share(folder: pathlib.Path) -> None:
    share_cars(folder, "--no-store")


def two_data_sets_with_an_identical_car_are_both_replicated(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, "--metric-interval", "200ms", "--reference-root", folder) as cluster:
        api = [add_server(cluster) for _ in range(2)][0][0].api
        cluster.fund()
        for name in ("first", "second"):
            write_tree(folder / name, {"a": b"twin"})
            weir(api, "prep", "start", "--name", name, "--path", folder / name, "--deal-size", "256KiB", "--watch")
        for name in ("first", "second"):
            weir(api, "rep", "start", "--dataset-id", name, "--min-replicas", 2)
        eventually(lambda: all(each["state"] == "completed" for each in api.everything("/api/v1/replications")), "both replications")


def a_member_whose_url_fails_gets_no_more_cars(folder: pathlib.Path) -> None:
    write_tree(folder / "set", {f"{i:02}": random.Random(i).randbytes(200_000) for i in range(6)})
    with Cluster(folder, 0, "--metric-interval", "200ms", "--reference-root", folder) as cluster:
        for provider in cluster.control.get("/devnet/providers"):
            for settings in ({"boost-defaults": "on"}, {"http-retrieval": "on", "seal-time": 10}):  # it gives up after one request
                cluster.control.post(f"/devnet/providers/{provider['id']}", settings)
        (leader, _), (broken, address) = add_server(cluster), add_server(cluster)
        address.lead_to(broken, "gateway")
        cluster.fund()
        weir(leader.api, "prep", "start", "--name", "set", "--path", folder / "set", "--deal-size", "256KiB", "--no-store", "--watch")
        weir(leader.api, "rep", "start", "--dataset-id", "set", "--min-replicas", 1)

        def is_complete() -> bool:
            cluster.control.post("/devnet/advance", {"epochs": 20})
            return leader.api.get("/api/v1/replications/set")["state"] == "completed"
        eventually(is_complete, "the replication", interval=0.2)
        check(list(leader.api.everything("/api/v1/deals", state="failed")), "the member got no CAR to begin with")


def a_member_without_the_source_says_so(folder: pathlib.Path) -> None:
    write_tree(folder / "set", {"a": random.Random(1).randbytes(200_000)})
    with Cluster(folder, 1, "--metric-interval", "200ms", "--reference-root", folder) as cluster:
        member = add_without_mount(cluster, folder / "set")
        weir(cluster.members[0].api, "prep", "start", "--name", "set", "--path", folder / "set", "--no-store", "--watch")
        eventually(lambda: any(peer["missingSources"] for peer in member.peers()["items"]), "the member's report")
        refusal = run_weir("prep", "export", "set", "-o", folder / "exported", "--api", member.api.base).stderr
        check("does not see the data set's source" in refusal, refusal)


if __name__ == "__main__":
    run_tests([a_prefix_that_leads_to_the_node_gets_tokens_and_padding, a_missing_or_short_file_on_another_server_is_a_problem,
               a_public_url_that_leads_elsewhere_is_a_problem, members_with_their_own_urls_share_the_stored_cars,
               members_that_see_the_source_generate_their_share, two_data_sets_with_an_identical_car_are_both_replicated,
               a_member_whose_url_fails_gets_no_more_cars, a_member_without_the_source_says_so])
