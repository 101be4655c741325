#!/usr/bin/env python3
"""The operator's rights end with the admin or the member that they came from."""
import pathlib

from support.accounts.users import PASSWORD, As, create, login
from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.faults import answer
from support.polling import eventually


def admin_token(api: Api, name: str, **settings: object) -> As:
    return As(api, api.post("/api/v1/tokens", {"name": name, "admin": True, **settings})["token"])


def works(api: As) -> bool:
    return api.request("GET", "/api/v1/session")["admin"]


def has_ended(api: As) -> bool:
    return answer(api, "GET", "/api/v1/session")[0] == 401


def what_an_admin_has_made_ends_with_her(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _w):
        other = admin_token(api, "other")
        ann = create(api, "ann", admin=True)
        link = admin_token(ann, "link", signIn=True, expires="1d")
        step, deploy = admin_token(ann, "step"), admin_token(ann, "deploy")
        child, kept_child = admin_token(step, "child"), admin_token(deploy, "kept-child")
        accomplice = create(ann, "eve", admin=True, password=PASSWORD)
        data = As(api, ann.post("/api/v1/tokens", {"name": "data", "owner": "local"})["token"])
        session, plain = login(api, "eve"), create(ann, "bob")
        api.request("DELETE", "/api/v1/tokens/step")
        check(works(child), "revoking a token has ended the one that it made")
        same({t["name"]: t["maker"] for t in weir(api, "token", "ls") if t["name"] in ("deploy", "child")},
             {"deploy": "user:ann", "child": "token:step"})

        text = weir(api, "user", "rm", "ann", "--dry-run", "--keep", "deploy", json_lines=False)
        for line in ("would end the admin token child", "would end the sign-in link link", "would end the password of the admin eve",
                     "To end it: weir token rm other", "To end it: weir token rm deploy", "until `weir user demote eve`",
                     "would end the token for the operator's data data"):
            check(line in text, f"no '{line}' in {text}")
        refused(400, api, "DELETE", "/users/ann?keep=misspelled")
        check(works(link) and works(ann), "a dry run or a refusal has ended something")

        weir(api, "user", "rm", "ann", "--yes", "--keep", "deploy")
        same([has_ended(each) for each in (ann, link, child, kept_child, accomplice, session, data)], [True] * 7)
        refused(401, api, "POST", "/login", {"name": "eve", "password": PASSWORD})
        same([works(other), works(deploy), plain.get("/api/v1/session")["owner"]], [True, True, "bob"])
        staying = api.get("/api/v1/operator-credentials")["items"]
        same([each["command"] for each in staying], ["weir token rm deploy", "weir token rm other"])


def a_demotion_ends_them_too_and_disabling_only_the_links(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _w):
        ann = create(api, "ann", admin=True)
        link, token = admin_token(ann, "link", signIn=True, expires="1d"), admin_token(ann, "ci")
        check("To end it: weir token rm ci" in weir(api, "user", "disable", "ann", json_lines=False), "the token is not named")
        check(has_ended(link) and works(token), "the wrong one has ended")
        weir(api, "user", "enable", "ann")
        weir(api, "user", "demote", "ann")
        check(has_ended(token), "the token has outlived her rights")


def a_member_takes_its_own_token_along(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, chain=False) as cluster:
        a, b = cluster.add(), cluster.add("--require-token")
        eventually((b.folder / "admin-token").exists, "the token of b")
        own = As(a.api, (b.folder / "admin-token").read_text().strip())
        made = admin_token(own, "made-on-b")
        ann = create(a.api, "ann", admin=True)
        invitation = ann.post("/api/v1/cluster/invitations")["token"]
        weir(a.api, "user", "rm", "ann", "--yes")
        check(not cluster.node("late", "--join", invitation).try_start(), "her invitation has outlived her")

        text = weir(a.api, "cluster", "remove", "b", "--dry-run", json_lines=False)
        check("made by the member b" in text.split("stays:")[0] and "weir token rm made-on-b" in text and works(own), text)
        weir(a.api, "cluster", "remove", "b")
        check(has_ended(own) and works(made), "the wrong token has ended")


def the_doctor_names_the_setting_for_public_routes(folder: pathlib.Path) -> None:
    with Cluster(folder, 0, chain=False) as cluster:
        api = (node := cluster.node("node", "--tls-in-front").restart()).api
        check("totalUsers" in api.get("/public/stats"), "the default has changed")
        operator = As(api, (node.folder / "admin-token").read_text().strip())
        (found,) = (each for each in operator.get("/api/v1/doctor")["checks"] if each["name"] == "public-routes")
        check(found["status"] == "warning" and "estuary-public" in found["fix"], found)


if __name__ == "__main__":
    run_tests([what_an_admin_has_made_ends_with_her, a_demotion_ends_them_too_and_disabling_only_the_links,
               a_member_takes_its_own_token_along, the_doctor_names_the_setting_for_public_routes])
