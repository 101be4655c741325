#!/usr/bin/env python3
"""Credentials last as they say: sign-in links, password sessions, and the keys that an admin has issued for others."""
import pathlib
import urllib.request

from support.accounts.users import PASSWORD, As, Browser, create, key_of
from support.checks import refused, same
from support.harness import DEADLINE, Api, Process, check, devnet_node, run_tests, weir
from support.node.faults import run_weir
from support.node.s3 import s3_client

S3 = ("--s3", "127.0.0.1:0")
DAY_MS = 86_400_000


def link_token(api: Api, token: str) -> str:
    return weir(api, "dashboard", "--token", token)[0]["url"].partition("token=")[2]


def expiries(api: Api, name: str) -> set[int]:
    """Creates one credential of each kind without an expiry, and returns when they expire."""
    instance = api.post("/api/v1/ffs/instances", {"name": name})
    return {api.post("/api/v1/users", {"name": name})["tokenExpires"], instance["tokenExpires"],
            *(api.post("/api/v1" + path, body)["expires"] for path, body in (
                ("/tokens", {"name": name}), ("/invitations", {}), ("/s3/keys", {"name": name}), (f"/users/{name}/keys", {}),
                (f"/ffs/instances/{instance['id']}/tokens", {"name": "second"})))}


def share(api: Api, collection: str) -> dict:
    return api.post(f"/api/v1/collections/{collection}/shares", {"path": "f", "expires": 30 * 86_400})


def with_file(api: Api) -> str:
    made = api.post("/api/v1/collections", {"name": "docs"})["id"]
    api.request("PUT", "/api/v1/collections/docs/data?path=f", b"text")
    return made


def s3_works(node: Process, key: dict) -> bool:
    return s3_client(node, key)("GET", "/docs/f").status == 200


def only_the_sign_in_link_creates_lasting_keys(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _w):
        lasting = api.post("/api/v1/tokens", {"name": "lasting", "admin": True})["token"]
        browser = Browser(api, link_token(api, lasting))
        session = browser.get("/api/v1/session")
        listed = next(token for token in api.get("/api/v1/tokens")["items"] if token["name"] == session["tokenName"])
        same((listed["session"], listed["expires"] - listed["created"], session["expires"], session["maxExpires"]),
             (True, DAY_MS, listed["expires"], 0))
        same(expiries(browser, "first"), {0})

        short = api.post("/api/v1/tokens", {"name": "dashboard-short", "admin": True, "expires": "1h"})
        for name, token in (("second", short["token"]), ("third", link_token(api, short["token"]))):
            limited = Browser(api, token)
            same((limited.get("/api/v1/session")["maxExpires"], expiries(limited, name)), (short["expires"], {short["expires"]}))
            refused(403, limited, "POST", "/tokens", {"name": "up", "admin": True, "signIn": True, "expires": "1m"})
            refused(403, limited, "PATCH", f"/users/{name}", {"password": PASSWORD})
        refused(403, browser, "POST", "/tokens", {"name": "up", "admin": True, "signIn": True})
        for wrong in ({}, {"admin": True, "expires": "2d"}, {"admin": True, "owner": "first"}):
            refused(400, api, "POST", "/tokens", {"name": "up", "signIn": True, **wrong})

        made = run_weir("s3", "key", "new", "--name", "fourth", "--api", api.base, "--token", short["token"])
        time = made.stderr.partition("It expires at ")[2].strip(".\n")
        for words in (("token", "ls"), ("s3", "key", "ls"), ("user", "key", "ls", "second"), ("user", "invite", "ls"),
                      ("ffs", "token", "ls", "--instance", "second")):
            check(time and time in weir(api, *words, json_lines=False), f"{words} lacks the expiry of {made}")


def what_a_browser_creates_outlasts_its_session(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3, "--api-url", "https://weir.example.org/") as (node, api, _):
        link = link_token(api, api.post("/api/v1/tokens", {"name": "lasting", "admin": True})["token"])
        operator = Browser(api, link)
        code = operator.post("/api/v1/invitations", {"expires": "7d"})["code"]
        ann = Browser(api, api.post("/api/v1/register", {"name": "ann", "password": PASSWORD, "invitation": code})["token"])
        ann.request("PATCH", "/api/v1/users/me", {"password": "another " + PASSWORD})
        same((ann.get("/api/v1/node")["s3Url"], ann.get("/api/v1/session")["hasAccount"]), (node.addresses["s3"], True))
        docs = with_file(ann)
        keys = [browser.post("/api/v1/s3/keys", {"owner": "ann"}) for browser in (ann, operator)]
        links = [share(browser, docs) for browser in (ann, operator)]
        same([key["expires"] for key in keys] + [made["expires"] - made["created"] for made in links], [0, 0, 30 * DAY_MS, 30 * DAY_MS])
        api.request("PATCH", "/api/v1/users/ann", {"password": PASSWORD})  # ends her session
        for words in (("dashboard",), ("collection", "share", docs, "f")):
            check(weir(api, *words, json_lines=False).startswith("https://weir.example.org/"), f"{words} ignores api-url")
        api.request("DELETE", "/api/v1/tokens/" + operator.get("/api/v1/session")["tokenName"])
        for browser in (ann, operator):
            refused(401, browser, "GET", "/session")

    with devnet_node(folder, *S3, "--s3-url", "https://s3.example.org") as (node, api, _):
        same([api.request("GET", made["url"], raw=True) for made in links], [b"text"] * 2)
        same([s3_works(node, key) for key in keys], [True] * 2)
        same(key_of(api, "ann").get("/api/v1/node")["s3Url"], "https://s3.example.org")


def signing_out_ends_only_that_cookie(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3) as (node, api, _):
        ann = create(api, "ann")
        with_file(ann)
        first, second = Browser(api, ann.token), Browser(api, ann.token)
        key, made = first.post("/api/v1/s3/keys"), key_of(first)
        check(ann.token not in first.cookie, "the cookie has the token")
        watch = urllib.request.Request(api.base + "/api/v1/watch", headers={"Cookie": first.cookie})
        with urllib.request.urlopen(watch, timeout=DEADLINE) as stream:
            first.request("DELETE", "/api/v1/session")
            refused(401, first, "GET", "/session")
            stream.read()  # returns when the node ends the stream
        first.request("DELETE", "/api/v1/session")
        same([each.get("/api/v1/session")["owner"] for each in (second, ann, made)] + [s3_works(node, key)], ["ann"] * 3 + [True])
        refused(401, As(api, second.cookie.partition("=")[2][:-1] + "x"), "GET", "/session")


def taking_an_admins_access_names_the_keys_of_others(folder: pathlib.Path) -> None:
    with devnet_node(folder, *S3) as (node, api, _):
        ann = create(api, "ann")
        docs = with_file(ann)
        refused(403, ann, "PATCH", "/users/me", {"keepIssuedKeys": True})
        for verb, *confirm in (("rm", "--yes"), ("demote",), ("disable",)):
            for keep in ([], ["--keep-issued-keys"]):
                name = f"{verb}{len(keep)}"
                admin = create(api, name, admin=True)
                own, key, link = admin.post("/api/v1/s3/keys"), admin.post("/api/v1/s3/keys", {"owner": "ann"}), share(admin, docs)
                ends = verb != "disable" and not keep
                for option, effect in ((["--dry-run"], "would end" if ends else "would keep"), (confirm, "ended" if ends else "kept")):
                    check(s3_works(node, key), f"{name}: the key ended too early")
                    said = weir(api, "user", verb, name, *keep, *option, json_lines=False)
                    check(f"{effect} the S3 key {key['accessKey']} of ann" in said and own["accessKey"] not in said
                          and f"{effect} the share link {link['id']} of ann (f)" in said, f"{name}: {said}")
                same((s3_works(node, key), link["id"] in str(ann.get("/api/v1/shares"))), (not ends, not ends))
        same(len(weir(api, "user", "rm", "disable0", "--dry-run")[0]["endedKeys"]), 2)
        same(weir(api, "user", "rm", "disable1", "--dry-run")[0]["endedKeys"], [])


if __name__ == "__main__":
    run_tests([only_the_sign_in_link_creates_lasting_keys, what_a_browser_creates_outlasts_its_session,
               signing_out_ends_only_that_cookie, taking_an_admins_access_names_the_keys_of_others])
