#!/usr/bin/env python3
"""The URLs from which providers download CARs: prefixes that lead to the node, URLs that fail, and members that serve their share."""
import pathlib
import random

from support.cluster.fixture import Cluster
from support.cluster.hosts import OutsideAddress, add_server
from support.datasets.node import Node, running, until
from support.datasets.services import config, deals_of, folder_handler, serving
from support.harness import check, run_tests, weir, write_tree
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


if __name__ == "__main__":
    run_tests([a_prefix_that_leads_to_the_node_gets_tokens_and_padding, a_missing_or_short_file_on_another_server_is_a_problem,
               a_public_url_that_leads_elsewhere_is_a_problem, members_with_their_own_urls_share_the_stored_cars,
               members_that_see_the_source_generate_their_share])
