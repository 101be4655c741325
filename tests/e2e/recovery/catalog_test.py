#!/usr/bin/env python3
"""The catalog on a devnet: what the status says, which changes buy a piece, and a change of leader."""
import base64
import json
import pathlib

from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, test_tree, weir
from support.node.faults import refused
from support.polling import eventually

LOTUS_KEY = json.dumps({"Type": "secp256k1", "PrivateKey": base64.b64encode(bytes([17] * 32)).decode()}).encode().hex()


def catalog(api: Api) -> dict:
    return api.get("/api/v1/catalog")


def store_with_spare_room(api: Api) -> str:
    """The content fills about half of a 64 KiB piece."""
    weir(api, "bucket", "create", "tree", "--count", "1")
    return api.upload("tree", test_tree(5, files=2, size=18_000), bucket="tree")["id"]


def await_up_to_date(api: Api, control: Api | None = None) -> dict:
    def probe() -> dict | None:
        if control:
            control.post("/devnet/advance", {"epochs": 1})
        return status if (status := catalog(api))["upToDate"] else None
    return eventually(probe, "a retrievable catalog with every change")


def piece_count(api: Api) -> int:
    return len(list(api.everything("/api/v1/pieces")))


def warnings(api: Api) -> set[str]:
    return {one["name"] for one in api.get("/api/v1/doctor")["checks"] if one["status"] == "warning"}


def the_status_warns_until_the_node_is_recoverable(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        check("The catalog is off" in weir(api, "status", json_lines=False), "status does not warn")
        check(warnings(api) >= {"catalog", "seed-words"} and "payer" not in warnings(api), f"{warnings(api)}")
    with devnet_node(folder, "--encrypt", "--catalog"):
        pass
    with devnet_node(folder) as (_, api, _):
        check(catalog(api)["enabled"] and catalog(api)["recoverableAsOf"] is None, f"{catalog(api)}")
        weir(api, "wallet", "seed", "show", "--yes")
        store_with_spare_room(api)
        await_up_to_date(api)
        shown = weir(api, "status", json_lines=False)
        check("recovery    Recoverable as of 2" in shown and "Warning" not in shown, shown)
        check(piece_count(api) == 1, "the part did not travel with the data")

        (folder / "key").write_text(LOTUS_KEY)
        imported = weir(api, "wallet", "import", folder / "key")[0]["addr"]
        weir(api, "wallet", "default", imported)
        check("payer" in warnings(api), "an imported paying address raises no warning")
        check(not catalog(api)["upToDate"], "the new address does not count as a change")


def only_changes_buy_a_piece(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt", "--catalog", "--catalog-interval", "1d") as (_, api, _):
        content = store_with_spare_room(api)
        first = await_up_to_date(api)
        for _ in range(3):
            weir(api, "devnet", "advance", "25h")
        check(await_up_to_date(api) == first and piece_count(api) == 1, f"idle days changed it: {catalog(api)}")

        api.request("PATCH", f"/api/v1/contents/{content}", {"name": "renamed"})
        check("Later changes are not recoverable" in weir(api, "status", json_lines=False), "the rename is not pending")
        weir(api, "devnet", "advance", "25h")
        second = await_up_to_date(api)
        check(second["recoverableAsOf"] > first["recoverableAsOf"] and piece_count(api) == 2, f"{second}")
        [marker] = [c for c in api.everything("/api/v1/contents") if c["owner"] == "weir/catalog"]
        refused(api, "precondition", "rm", marker["id"], words=("--no-catalog",))


def a_new_leader_continues_the_catalog(folder: pathlib.Path) -> None:
    with Cluster(folder, 2) as cluster:
        follower = cluster.add("--encrypt", "--catalog", "--catalog-interval", "1d")
        cluster.fund()
        eventually(lambda: catalog(cluster.leader().api)["enabled"], "the follower's setting")
        content = store_with_spare_room(follower.api)
        first = await_up_to_date(follower.api, cluster.control)
        follower.api.request("PATCH", f"/api/v1/contents/{content}", {"name": "renamed"})
        cluster.leader().kill()
        leader = cluster.leader()
        eventually(lambda: cluster.control.post("/devnet/advance", {"epochs": 300}) and piece_count(leader.api) == 2,
                   "a piece for the rename")
        second = await_up_to_date(leader.api, cluster.control)
        check(second["pieces"][0] == first["pieces"][0] and len(second["pieces"]) == 2, f"{first}, then {second}")

        [follower] = cluster.followers()
        follower.api.request("PATCH", f"/api/v1/contents/{content}", {"name": "again"})
        check("names are not recoverable" in weir(follower.api, "status", "again", json_lines=False), "the rename is not pending")
        weir(follower.api, "catalog", "write")
        third = await_up_to_date(follower.api, cluster.control)
        read = follower.api.post("/api/v1/catalog/check")
        check(read == {"parts": len(third["pieces"]), "unreadable": 0}, f"{read}")


if __name__ == "__main__":
    run_tests([the_status_warns_until_the_node_is_recoverable, only_changes_buy_a_piece,
               a_new_leader_continues_the_catalog])
