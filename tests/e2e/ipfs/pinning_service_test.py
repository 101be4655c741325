#!/usr/bin/env python3
"""The Pinning Service API at /pinning."""
import concurrent.futures
import pathlib
from typing import Any

from support.checks import same
from support.clients.pinning_service import Service
from support.harness import check, run_tests
from support.ipfs.ipld import RAW, block, text
from support.ipfs.swarm import SwarmNode, swarm_node

EVERY_STATUS = "queued,pinning,pinned,failed"


def absent(seed: object) -> str:
    return text(block(RAW, f"absent {seed}".encode())[0])


def tokens_and_bad_input(node: SwarmNode, alice: Service) -> None:
    same(Service(node)("GET", expect=401)["error"]["reason"], "UNAUTHORIZED")
    for query in ({"limit": 0}, {"limit": 1001}, {"status": "done"}, {"cid": "x"}, {"meta": "[]"}, {"before": "x"},
                  {"match": "fuzzy"}, {"cid": ",".join(map(absent, range(11)))}):
        same(alice("GET", expect=400, **query)["error"]["reason"], "BAD_REQUEST")
    for more in ({"cid": "x"}, {"name": "x" * 256}, {"meta": {"a": 1}}, {"origins": "x"}):
        alice("POST", body={"cid": absent(0)} | more, expect=400)
    same(alice("GET", "/nothing", expect=404)["error"]["reason"], "NOT_FOUND")


def filters_and_pages(service: Service) -> None:
    def add(i: int) -> Any:
        return service("POST", expect=202, body={"cid": absent(i % 6), "name": f"Étude {i:02}",
                                                 "meta": {"even": str(i % 2 == 0), "third": str(i % 3 == 0)}})

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        pins = sorted(pool.map(add, range(12)), key=lambda pin: pin["created"], reverse=True)
    same(len({pin["created"] for pin in pins}), 12)
    newest_first = [pin["pin"]["name"] for pin in pins]
    same(service("GET"), {"count": 0, "results": []})
    same(service("GET", status=EVERY_STATUS, limit=1)["count"], 12)
    same(service.names(status=EVERY_STATUS), newest_first[:10])
    same(service.names(status=EVERY_STATUS, before=pins[9]["created"], limit=1000), newest_first[10:])
    same(service.names(status=EVERY_STATUS, after=pins[2]["created"]), newest_first[:2])
    same(service("GET", cid=f"{absent(0)},{absent(1)}")["count"], 4)
    same(sorted(service.names(meta='{"even":"True","third":"True"}')), ["Étude 00", "Étude 06"])
    for match, name, count in (("exact", "Étude 03", 1), ("exact", "étude 03", 0), ("iexact", "éTUDE 03", 1),
                               ("partial", "ude 1", 2), ("partial", "UDE", 0), ("ipartial", "UDE 1", 2)):
        same(service("GET", name=name, match=match)["count"], count)
    for pin in pins:
        service("DELETE", "/" + pin["requestid"], expect=202)
    same(service("GET", status=EVERY_STATUS)["count"], 0)


def life_of_a_pin(node: SwarmNode, alice: Service, bob: Service) -> None:
    def state_of(pin: Any) -> str:
        return node.api.get("/api/v1/contents/" + pin["info"]["content_id"])["state"]

    private = alice.put_block(b"first")
    same(bob.finished(bob("POST", body={"cid": private}, expect=202))["status"], "failed")
    first = alice.finished(alice("POST", body={"cid": private, "name": "first"}, expect=202))
    same((first["status"], first["info"]["dag_size"], len(first["delegates"])), ("pinned", "5", 1))
    same(node.api.get("/api/v1/contents/" + first["info"]["content_id"])["use"], "promise")
    same(node.api.request("GET", "/api/v1/blocks/" + private, None, bob.headers, raw=True), b"first")  # public
    bob("DELETE", "/" + first["requestid"], expect=404)

    failed = alice.finished(alice("POST", "/" + first["requestid"], {"cid": absent("second")}, expect=202))
    check(failed["status"] == "failed" and failed["info"]["status_details"], f"the pin is {failed}")
    alice("GET", "/" + first["requestid"], expect=404)
    check(state_of(first) != "removed", "a failed replacement removed the old content")

    third = alice.finished(alice("POST", "/" + failed["requestid"], {"cid": alice.put_block(b"third")}, expect=202))
    node.watch.wait_for(lambda e: e["kind"] == "content.removed" and e["subject"] == first["info"]["content_id"])
    same([each["requestid"] for each in alice("GET")["results"]], [third["requestid"]])
    alice("DELETE", "/" + third["requestid"], expect=202)
    same(state_of(third), "removed")


def a_deleted_user_leaves_no_pin_objects(node: SwarmNode) -> None:
    carol = Service(node)
    carol.headers = {"Authorization": "Bearer " + node.api.post("/api/v1/users", {"name": "carol"})["token"]}
    pin = carol("POST", body={"cid": absent("carol")}, expect=202)
    node.api.request("DELETE", "/api/v1/users/carol")
    node.watch.wait_for(lambda e: e["kind"] == "user.deleted")
    check(any(e["kind"] == "pinning.removed" and pin["requestid"].endswith(e["subject"]) for _, e in node.watch.events()),
          "the pin object outlived its owner")


def pin_objects_follow_the_specification(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", swarm=False) as node:  # so a missing CID fails at once
        alice, bob = Service(node, "alice"), Service(node, "bob")
        tokens_and_bad_input(node, alice)
        filters_and_pages(alice)
        life_of_a_pin(node, alice, bob)
        a_deleted_user_leaves_no_pin_objects(node)


if __name__ == "__main__":
    run_tests([pin_objects_follow_the_specification])
