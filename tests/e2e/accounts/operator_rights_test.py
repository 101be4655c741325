#!/usr/bin/env python3
"""The operator's rights end with the admin or the member that they came from."""
import pathlib
import urllib.error

from support.accounts.users import PASSWORD, As, create, key_of, login
from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.harness import Api, check, devnet_node, run_tests, weir
from support.node.faults import run_weir
from support.node.s3 import S3_LISTENER, s3_client
from support.polling import eventually


def admin_token(api: Api, name: str, **settings: object) -> As:
    return As(api, api.post("/api/v1/tokens", {"name": name, "admin": True, **settings})["token"])


def works(api: As) -> bool:
    return api.request("GET", "/api/v1/session")["admin"]


def status_of(api: Api, method: str, path: str, body: object = None) -> int:
    try:
        api.request(method, "/api/v1" + path, body)
    except urllib.error.HTTPError as error:
        return error.code
    return 200


def has_ended(api: As) -> bool:
    return status_of(api, "GET", "/session") == 401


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
        same([works(other), works(deploy), has_ended(plain)], [True] * 3)
        staying = api.get("/api/v1/operator-credentials")["items"]
        same([each["command"] for each in staying], ["weir token rm deploy", "weir token rm other"])


def disabling_suspends_them_and_a_demotion_ends_them(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _w):
        ann = create(api, "ann", admin=True)
        link, token, kept = admin_token(ann, "link", signIn=True, expires="1d"), admin_token(ann, "ci"), admin_token(ann, "kept")
        made = [token, admin_token(token, "child"), create(ann, "eve", admin=True, password=PASSWORD), login(api, "eve")]
        keys = [s3_client(node, each.post("/api/v1/s3/keys", {"owner": "local"})) for each in (ann, link, token)]
        bob, code = create(ann, "bob"), token.post("/api/v1/invitations")["code"]
        text = weir(api, "user", "disable", "ann", "--keep", "kept", json_lines=False)
        for line in ("suspended the admin token ci", "ended the sign-in link link", "suspended the invitation", "kept the API key"):
            check(line in text, f"no '{line}' in {text}")
        same([has_ended(each) for each in (link, *made, login(api, "eve"), kept, bob)], [True] * 6 + [False] * 2)
        same([s3("GET", "/").status for s3 in keys], [403] * 3)
        refused(404, api, "POST", "/register", {"name": "ann2", "password": PASSWORD, "invitation": code})

        weir(api, "user", "enable", "ann")
        same([works(each) for each in made] + [has_ended(link)] + [s3("GET", "/").status for s3 in keys], [True] * 5 + [200] * 3)
        weir(api, "user", "demote", "ann")
        same([has_ended(each) for each in (*made, bob, kept)], [True] * 5 + [False])


def what_an_admin_gave_to_others_is_listed_and_ends_unless_kept(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3_LISTENER) as (node, api, _w):
        plans = api.post("/api/v1/collections", {"name": "plans"})["id"]
        for name, keep in (("ann", []), ("eve", ["--keep-issued-keys"])):
            create(api, name, admin=True, password=PASSWORD)
            admin, reader = login(api, name), create(api, f"reader-{name}")
            user = create(admin, f"user-{name}", password=PASSWORD)
            given = [user, login(api, f"user-{name}"), As(api, admin.post("/api/v1/tokens", {"name": f"app-{name}"})["token"]),
                     As(api, admin.post("/api/v1/ffs/instances", {"name": name})["token"])]
            own_key, own_s3 = key_of(user), s3_client(node, user.post("/api/v1/s3/keys"))
            s3 = s3_client(node, admin.post("/api/v1/s3/keys", {"owner": f"user-{name}"}))
            admin.request("PUT", f"/api/v1/collections/{plans}/grants/reader-{name}", {"access": "read"})
            code = admin.post("/api/v1/invitations")["code"]
            same(sorted(each["kind"] for each in weir(api, "user", "rm", name, "--dry-run")[0]["endedKeys"]),
                 ["grant", "invitation", "key", "password", "s3", "token", "token"])
            asked = run_weir("user", "rm", name, "--api", api.base)
            check(asked.returncode == 2 and f"would end the grant of reader-{name} for the collection plans" in asked.stdout, asked)

            weir(api, "user", "rm", name, "--yes", *keep)
            statuses = [status_of(each, "GET", "/session") for each in given] + [
                s3("GET", "/").status, status_of(reader, "GET", f"/collections/{plans}"),
                status_of(api, "POST", "/login", {"name": f"user-{name}", "password": PASSWORD}),
                status_of(api, "POST", "/register", {"name": f"new-{name}", "password": PASSWORD, "invitation": code})]
            same([status < 300 for status in statuses], [bool(keep)] * 8)
            check(not has_ended(own_key) and own_s3("GET", "/").status == 200, "what the user has made has ended")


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
        api = (node := cluster.node("node", "--tls-in-front", "--estuary-public", "open").restart()).api
        check("totalUsers" in api.get("/public/stats"), "the routes are closed")
        operator = As(api, (node.folder / "admin-token").read_text().strip())
        (found,) = (each for each in operator.get("/api/v1/doctor")["checks"] if each["name"] == "public-routes")
        check(found["status"] == "warning" and "estuary-public" in found["fix"], found)


if __name__ == "__main__":
    run_tests([what_an_admin_has_made_ends_with_her, disabling_suspends_them_and_a_demotion_ends_them,
               what_an_admin_gave_to_others_is_listed_and_ends_unless_kept,
               a_member_takes_its_own_token_along, the_doctor_names_the_setting_for_public_routes])
