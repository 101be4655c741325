#!/usr/bin/env python3
"""What the operator sees of users, how commands reach their collections, and the answers to common mistakes."""
import pathlib
import shlex
import subprocess

from support.accounts.users import As, create
from support.checks import refused, same
from support.datasets.node import running
from support.harness import DEADLINE, WEIR, Api, check, run_tests, weir, write_tree
from support.servers.reverse_proxy import make_certificate, reverse_proxy
from support.warm.site import warm_site

FILES = {"letter.txt": b"dear all\n", "tax/2026 a.pdf": b"p" * 5000}


def errors_of(api: Api | str, *words: object, expect: int = 1) -> str:
    """Runs a command in text mode, and returns its standard error."""
    command = [str(WEIR), *map(str, words), "--api", api if isinstance(api, str) else api.base]
    done = subprocess.run(command, capture_output=True, text=True, timeout=DEADLINE, stdin=subprocess.DEVNULL, check=False)
    check(done.returncode == expect, f"{words} exited with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stderr


def has(text: str, *parts: str) -> None:
    check(all(part in text for part in parts), f"{parts} are not all in: {text}")


def suggested(text: str, command: str) -> list[str]:
    """The words of the command that a message suggests."""
    has(text, f"`weir {command} ")
    return shlex.split(next(part for part in text.split("`") if part.startswith(f"weir {command} ")))[1:]


def user_with_files(api: Api, folder: pathlib.Path, name: str, **settings: object) -> As:
    user = create(api, name, **settings)
    write_tree(folder / name, {**FILES, "name": name.encode()})
    weir(api, "sync", folder / name, "docs", "--token", user.token)
    return user


def the_operator_sees_data_rent_last_write_and_verdict(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        api, ann = site.api, user_with_files(site.api, folder, "ann", quota=1 << 20)
        create(api, "bob")
        site.until(lambda: api.get("/api/v1/users/ann")["verdict"] == "safe", "ann's data to be safe")
        listed, idle = weir(api, "user", "ls")
        docs = ann.get("/api/v1/collections/docs")
        check(int(listed["rent"]) > 0, listed)
        same([listed[key] for key in ("collections", "rent", "lastWrite")],
             [1, ann.get("/api/v1/cost")["rent"], docs["lastCompleteRun"]["ended"]])
        same([idle[key] for key in ("collections", "rent", "lastWrite")], [0, "0", 0])
        has(weir(api, "user", "ls", json_lines=False), "LAST WRITE", "USDFC/month", "safe", "empty", "never")
        added = weir(api, "add", folder / "ann/name", "--token", ann.token)[0]
        same(api.get("/api/v1/users/ann")["lastWrite"], api.get(f"/api/v1/contents/{added['id']}")["created"])

        totals = {"count": 1, "owners": 1, "size": docs["size"]}
        for route in ("/api/v1/status", "/api/v1/summary"):
            same([api.get(route)["userCollections"], ann.get(route)["userCollections"]], [totals, None])
        status = weir(api, "status")[0]
        same([status["collections"], [each["id"] for each in status["userCollections"]["items"]]], [[], [docs["id"]]])
        same(status["quota"], None)
        has(weir(api, "status", json_lines=False), "1 collection of 1 user", "OWNER", "docs")
        same(ann.get("/api/v1/status")["quota"]["limit"], 1 << 20)
        has(weir(api, "status", "--token", ann.token, json_lines=False), "of 1.0 MiB", "your share of the rent")


def a_budget_takes_either_currency_and_warns(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        api = site.api
        create(api, "ann")
        has(errors_of(api, "user", "set", "ann", "--budget", "2FIL/30d", expect=0),
            "leaves nothing for warm storage", "--budget 5USDFC/30d")
        has(errors_of(api, "user", "set", "ann", "--budget", "0USDFC", expect=0), "The budget in USDFC leaves nothing")
        ann = As(api, weir(api, "user", "key", "new", "ann")[0]["token"])
        write_tree(folder / "source", FILES)
        content = weir(api, "add", folder / "source/letter.txt", "--token", ann.token)[0]
        site.until(lambda: site.content(content)["problem"]["code"] == "over-budget", "the budget to stop the copies")

        for wrong in ("5USDFC/7d", "-1USDFC", "USDFC/30d", "5USDFC/"):
            errors_of(api, "user", "set", "ann", f"--budget={wrong}")
        refused(403, ann, "PATCH", "/users/me", {"budget": "9USDFC"})
        changed = weir(api, "user", "set", "ann", "--budget", "5USDFC/30d")[0]
        same([changed["warmBudget"]["limit"], changed["budget"]["limit"], "budgetWarning" in changed],
             [str(5 * 10**18), str(2 * 10**18), False])
        site.await_safe(content)
        check(int(ann.get("/api/v1/users/me")["warmBudget"]["spent"]) > 0, "the rent does not count")
        has(weir(api, "user", "show", "ann", json_lines=False), "5 USDFC", "2 FIL", "safe, as of")
        same([each["owner"] for each in site.account()["budgets"]], ["ann"])
        kept = weir(api, "user", "set", "ann", "--budget", "none")[0]
        same([kept["budget"], kept["warmBudget"]["limit"]], [None, str(5 * 10**18)])
        cleared = weir(api, "user", "set", "ann", "--budget", "no-usdfc")[0]
        same([cleared["budget"], cleared["warmBudget"], site.account()["budgets"]], [None, None, []])
        ann.post("/api/v1/collections", {"name": "cold", "storage": "market"})
        has(errors_of(api, "user", "set", "ann", "--budget", "5USDFC", expect=0), "does not limit the user's market deals")


def owner_selects_a_collection_only_for_the_operator(folder: pathlib.Path) -> None:
    with running(folder) as node:
        api = node.api
        ann, bob = (user_with_files(api, folder, name) for name in ("ann", "bob"))
        docs = ann.get("/api/v1/collections/docs")["id"]
        for words in (("status", "docs"), ("ls", "docs/tax"), ("snapshots", "docs"), ("collection", "show", "docs"), ("rm", "docs/name")):
            has(errors_of(api, *words), "ann", "bob", "`--owner ann`")
        reads = (("status", "docs"), ("explain", "docs"), ("ls", "docs"), ("snapshots", "docs"), ("diff", "docs", "docs"),
                 ("find", "letter"), ("find", "letter", "docs"), ("cat", "docs/name"),
                 ("collection", "show", "docs"), ("collection", "files", "docs"),
                 ("collection", "versions", "docs"), ("collection", "share", "docs", "name"), ("get", "docs", "-o", folder / "out"))
        for words in reads:
            errors_of(api, *words, "--owner", "ann", "--token", bob.token)
            errors_of(api, *words, "--owner", "ann", expect=0)
        same((folder / "out/name").read_bytes(), b"ann")
        same(weir(api, "cat", "docs/name", "--owner", "bob", json_lines=False), "bob")
        same({each["owner"] for each in weir(api, "ls", "--owner", "bob")}, {"bob"})
        same(weir(api, "ls", "--owner", "ann", "--token", bob.token), [])
        check("ann" not in errors_of(api, "status", "docs", "--token", create(api, "eve").token), "a user learns who has the name")

        same(weir(api, "collection", "change", "docs", "--owner", "ann", "--expect-every", "2d")[0]["id"], docs)
        same([user.get("/api/v1/collections/docs")["expectEvery"] == "2d" for user in (ann, bob)], [True, False])
        for user in (api, ann):
            user.post("/api/v1/collections", {"name": "old"})
        weir(api, "collection", "cp", "docs", "name", "name", "--into", "old", "--owner", "ann")
        same([user.get("/api/v1/collections/old")["files"] for user in (api, ann)], [0, 1])
        for name, owner in (("docs/tax", "ann"), ("docs@latest", "ann"), (docs, "bob"), ("docs", "nobody")):
            errors_of(api, "collection", "delete", name, "--owner", owner, "--force")
        errors_of(api, "collection", "delete", "old", "--owner", "", expect=2)
        same(len(weir(api, "collection", "ls", "--all-owners")), 4)


def each_mistake_names_the_right_command(folder: pathlib.Path) -> None:
    with running(folder) as node:
        api, source = node.api, folder / "Documents"
        create(api, "alice")
        write_tree(source, FILES)
        weir(api, "sync", source, "home")
        has(errors_of(api, "share", "home/letter.txt", expect=2), "weir collection share")
        has(errors_of(api, "restore", "home/letter.txt", "-o", "x", expect=2), "weir get")
        for path in ("tax", "tax/"):
            has(errors_of(api, "collection", "share", "home", path), "This is a folder", "--read-only --bucket home")

        (source / "tax/2026 a.pdf").unlink()
        weir(api, *suggested(errors_of(api, "get", source / "tax/2026 a.pdf", expect=2), "get"), cwd=folder)
        same((folder / "2026 a.pdf").read_bytes(), FILES["tax/2026 a.pdf"])
        has(errors_of(api, "get", source / "letter.txt", "-o", folder / "x"), "weir get home/letter.txt")
        has(errors_of(api, "ls", folder / "Documents2/letter.txt"), "weir find letter.txt")

        for path in ("home/letter.txt", "home/tax"):
            weir(api, *suggested(errors_of(api, "rm", path), "collection rm"))
        same(api.get("/api/v1/collections/home")["files"], 0)

        has(errors_of(api, "s3", "key", "new", "--owner", "alcie", expect=0), "Did you mean --owner alice?", "weir s3 key rm")
        check("warning" not in errors_of(api, "s3", "key", "new", "--owner", "alice", expect=0), "a warning for a user")

        with reverse_proxy(api.base, make_certificate(folder, "DNS:localhost")) as proxy:
            has(errors_of(proxy.url.removeprefix("https://"), "status"), f"--api {proxy.url}")


def help_begins_with_the_everyday_commands(_: pathlib.Path) -> None:
    lines = weir(None, "--help", json_lines=False).splitlines()
    rows = lines[lines.index("Everyday commands:") + 1:][:11]
    same([row.split()[0] for row in rows if row],
         ["init", "backup", "sync", "add", "status", "ls", "find", "snapshots", "get", "dashboard"])


if __name__ == "__main__":
    run_tests([the_operator_sees_data_rent_last_write_and_verdict, a_budget_takes_either_currency_and_warns,
               owner_selects_a_collection_only_for_the_operator, each_mistake_names_the_right_command,
               help_begins_with_the_everyday_commands])
