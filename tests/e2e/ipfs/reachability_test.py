#!/usr/bin/env python3
"""Addresses, AutoNAT, port mapping and the public DHT, in a network namespace that stands in for the internet."""
import pathlib

from support.harness import check, run_tests, weir
from support.ipfs.peers import wait_until
from support.ipfs.reachability import metric, node_at, public_server, shown
from support.ipfs.swarm import SwarmNode
from support.servers.simulated_internet import HOME, OUTSIDE, SERVERS, enter, home_router, ip
from support.values import Json


def hosts(addresses: list[str]) -> set[str]:
    return {address.split("/")[2] for address in addresses}


def doctor(node: SwarmNode) -> Json:
    return next(one for one in node.api.get("/api/v1/doctor")["checks"] if one["name"] == "reachability")


def announced_addresses_follow_the_interfaces_and_the_settings(folder: pathlib.Path) -> None:
    options = ("--swarm-no-announce", "/ip4/127.0.0.0/ipcidr/8", "--swarm-append-announce", "/ip4/192.168.9.9/tcp/1")
    with node_at(folder / "node", "0.0.0.0", *options) as node, node_at(folder / "peer", HOME) as peer:
        check(hosts(shown(node)["addresses"]) == {HOME, "192.168.9.9"}, shown(node))
        check(doctor(node)["status"] == "skipped", doctor(node))
        peer("swarm", "connect", node.address)
        ip("address add 192.168.2.2/24 dev home")
        wait_until(node.process, "the address is announced", lambda: "192.168.2.2" in hosts(shown(node)["addresses"]))
        wait_until(peer.process, "the peer knows it", lambda: "192.168.2.2" in str(peer("routing", "findpeer", node.id)))
        ip("address del 192.168.2.2/24 dev home")
        wait_until(node.process, "the address is withdrawn", lambda: "192.168.2.2" not in hosts(shown(node)["addresses"]))
    weir(None, "node", "--data", folder / "refused", "--port-mapping", "auto", expect=2)
    weir(None, "node", "--data", folder / "refused", "--swarm", f"/ip4/{HOME}/tcp/0", "--swarm-no-announce", "10.0.0.0/8", expect=1)


def a_node_behind_nat_learns_that_it_is_unreachable(folder: pathlib.Path) -> None:
    with public_server(folder) as server, home_router("natpmp") as router, \
            node_at(folder / "node", HOME, "--bootstrap", server.address) as node:
        wait_until(node.process, "AutoNAT has answered", lambda: shown(node)["reachability"] == "unreachable")
        check(hosts(shown(node)["observedAddresses"]) == {OUTSIDE} and hosts(shown(node)["addresses"]) == {HOME}, shown(node))
        check(doctor(node)["status"] == "warning" and "--port-mapping" in doctor(node)["fix"], doctor(node))
        check(node.api.get("/api/v1/routing")["dht"] == "client", "an unreachable node serves the public DHT")
        check(metric(node, 'weir_swarm_reachability{state="unreachable"}') == 1, "the metric disagrees")
        check(not router.mappings, "port mapping is on by default")
        lines = weir(node.api, "swarm", "id", json_lines=False).splitlines()
        check(lines == [node.id, node.address], f"standard output has more than the id and the addresses: {lines}")


def a_mapped_port_makes_a_dht_server_whose_data_is_found(folder: pathlib.Path, protocol: str, setting: str) -> None:
    (folder / "file").write_bytes(b"behind a router")
    with public_server(folder) as server, home_router(protocol) as router:
        with node_at(folder / "node", HOME, "--bootstrap", server.address, "--port-mapping", setting) as node:
            cid = node("add", folder / "file", "--public")[-1]["cid"]
            wait_until(node.process, "the node is reachable", lambda: shown(node)["reachability"] == "reachable")
            [port] = router.mappings
            outside = [f"/ip4/{OUTSIDE}/tcp/{port}"]
            check(shown(node)["mappedAddresses"] == shown(node)["confirmedAddresses"] == outside, shown(node))
            check(doctor(node)["status"] == "ok", doctor(node))
            wait_until(server.process, "the server lists the node", lambda: metric(server, 'weir_dht_peers{dht="public"}') == 1)
            check(node.api.get("/api/v1/routing")["dht"] == "server", "a reachable node does not serve the public DHT")
            wait_until(server.process, "the root is announced", lambda: metric(server, 'weir_dht_record_bytes{dht="public"}') > 0)
            with node_at(folder / "reader", SERVERS[1], "--bootstrap", server.address, "--dht", "client") as reader:
                wait_until(reader.process, "the reader has joined", lambda: reader.api.get("/api/v1/routing")["publicPeers"])
                reader("pin", "add", cid, "--fetch", "--wait")
                check(metric(reader, 'weir_bitswap_blocks_total{direction="received"}') == 1, "no block was counted")
                check(metric(reader, 'weir_dht_lookups_total{dht="public"}') > 0, "no lookup was counted")
            if protocol == "natpmp":  # Its leases are short.
                router.unmap(port)
                wait_until(node.process, "the lost mapping is renewed", lambda: shown(node)["mappedAddresses"] not in ([], outside))
        wait_until(server.process, "the mapping is removed", lambda: not router.mappings)


def natpmp_maps_the_port(folder: pathlib.Path) -> None:
    a_mapped_port_makes_a_dht_server_whose_data_is_found(folder, "natpmp", "natpmp")


def upnp_maps_the_port_where_natpmp_is_missing(folder: pathlib.Path) -> None:
    a_mapped_port_makes_a_dht_server_whose_data_is_found(folder, "upnp", "auto")


def a_missing_router_is_reported(folder: pathlib.Path) -> None:
    with node_at(folder / "node", HOME, "--port-mapping", "natpmp") as node:
        wait_until(node.process, "the search has ended", lambda: "NAT-PMP" in shown(node).get("portMappingProblem", ""))
        check(doctor(node)["status"] == "warning" and "NAT-PMP" in doctor(node)["detail"], doctor(node))


if __name__ == "__main__":
    enter()
    run_tests([announced_addresses_follow_the_interfaces_and_the_settings, a_node_behind_nat_learns_that_it_is_unreachable,
               natpmp_maps_the_port, upnp_maps_the_port_where_natpmp_is_missing, a_missing_router_is_reported])
