#!/usr/bin/env python3
"""Kills the node after each durable step of the accounts and credentials services, and deletes a user in a cluster."""
import contextlib
import pathlib

from support.accounts.budgets import add, close_until
from support.accounts.usage import LISTENERS, User, crash, fill, stored_blocks
from support.accounts.users import PASSWORD, As, create, login
from support.checks import refused, same
from support.cluster.pins import cluster
from support.datasets.node import running
from support.datasets.services import advance_until, control
from support.harness import CRASHED, check, run_tests
from support.ipfs.swarm import SwarmNode, swarm_node
from support.polling import eventually_strict


def listed(node: SwarmNode, path: str, field: str) -> list:
    return [item[field] for item in node.api.get("/api/v1" + path)["items"]]


def a_committed_change_survives_a_crash(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node") as node:
        def crash_at(point: str, method: str, path: str, body: dict | None = None) -> None:
            crash(node, point, lambda: node.api.request(method, "/api/v1" + path, body))

        crash_at("credential.created", "POST", "/tokens", {"name": "laptop"})
        check("laptop" in listed(node, "/tokens", "name"), "the token is lost")
        crash_at("credential.revoked", "DELETE", "/tokens/laptop")
        check("laptop" not in listed(node, "/tokens", "name"), "the token is back")
        crash_at("user.created", "POST", "/users", {"name": "ann"})
        same(listed(node, "/users/ann/keys", "label"), ["first key"])
        crash_at("user.changed", "PATCH", "/users/ann", {"password": PASSWORD})
        login(node.api, "ann")
        crash_at("account.invited", "POST", "/invitations", {"code": "welcome"})
        crash_at("user.registered", "POST", "/register", {"name": "bob", "password": PASSWORD, "invitation": "welcome"})
        same(listed(node, "/invitations", "claimedBy"), ["bob"])
        login(node.api, "bob")
        crash_at("account.profile_changed", "PATCH", "/providers/f01000/profile", {"suspended": True})
        check(node.api.get("/api/v1/providers/f01000/profile")["suspended"], "the suspension is lost")
        crash_at("account.numbered", "GET", "/providers/f01000/claim")
        challenge = bytes.fromhex(login(node.api, "ann").get("/api/v1/providers/f01000/claim")["message"])
        check(b"user 2 owns" in challenge, f"the operator's number was given again: {challenge!r}")


def a_copy_with_a_named_provider_survives_a_crash(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        content = close_until(node, add(node, create(node.api, "ann").token, 1), "active")
        holders = {deal["provider"] for deal in node.api.everything("/api/v1/deals")}
        wanted = next(each["id"] for each in node.api.everything("/api/v1/providers") if each["id"] not in holders)
        check(node.start(WEIR_CRASH_AT="account.copy_added"), node.process.tail())
        with contextlib.suppress(OSError):
            node.api.post(f"/api/v1/contents/{content['id']}/copies", {"provider": wanted})
        check(node.process.wait_exit() == CRASHED, "account.copy_added was not reached")
        check(node.start(), node.process.tail())
        advance_until("the third deal", lambda: {d["provider"] for d in node.api.everything("/api/v1/deals")} == holders | {wanted},
                      control(node))


def a_deletion_ends_after_a_crash(folder: pathlib.Path) -> None:
    with swarm_node(folder / "node", *LISTENERS) as node:
        for number, point in enumerate(("user.marked", "user.service_cleared", "credential.owner_removed", "user.deleted")):
            name = f"user{number}"
            fill(User(node, name), 2 * number)
            crash(node, point, lambda name=name: node.api.request("DELETE", f"/api/v1/users/{name}"))
            eventually_strict(lambda: stored_blocks(node) == 0 and not listed(node, "/users", "name"), f"nothing is left after {point}")
            same(listed(node, "/s3/keys", "owner"), [])


def a_user_logs_in_and_is_deleted_through_a_follower(folder: pathlib.Path) -> None:
    with cluster(folder, 2) as c:
        leader, follower = c.members
        create(follower.api, "ann", password=PASSWORD)
        ann = login(follower.api, "ann")
        ann.upload("diary", {"": b"dear diary"})
        ann.post("/api/v1/s3/keys")
        ann.request("DELETE", "/api/v1/users/me")
        for member in (leader, follower):
            eventually_strict(lambda m=member: not m.api.get("/api/v1/users")["items"], "the user is deleted")
            same(member.api.get("/api/v1/s3/keys")["items"] + list(member.api.everything("/api/v1/contents")), [])
            refused(401, As(member.api, ann.token), "GET", "/contents")


if __name__ == "__main__":
    run_tests([a_committed_change_survives_a_crash, a_copy_with_a_named_provider_survives_a_crash,
               a_deletion_ends_after_a_crash, a_user_logs_in_and_is_deleted_through_a_follower])
