#!/usr/bin/env python3
"""`weir init` and the default configuration file; other spellings of commands; errors as JSON."""
import json
import os
import pathlib
import pty
import re
import subprocess
import tomllib

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, WEIR, Api, Process, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import event, refused, run_weir
from support.node.set_up import FREE_PORTS, home_in, with_fake_systemd
from support.polling import eventually
from support.warm.devnet import WarmDevnet
from support.warm.site import Site


def init_sets_up_a_node_that_needs_no_option(folder: pathlib.Path) -> None:
    home, config = home_in(folder), folder / ".config/weir/config.toml"
    check("weir init" in run_weir("node", env=home).stderr, "`weir node` gives no hint")
    for wrong in ([], ["--network", "moon"], ["--network", "devnet", "--budget", "much"],
                  ["--network", "http://chain.invalid"], ["--network", "none", "--set", "colour=red"],
                  ["--network", "devnet", "--storage", "warm", "--budget", "10FIL/30d"]):
        done = run_weir("init", *wrong, env=home)
        check(done.returncode == 2 and not os.listdir(folder), f"{done}")
    done = run_weir("init", "--network", "devnet", "--budget", "10FIL/30d", "--storage", "market", *FREE_PORTS, env=home)
    words = done.stdout.strip()
    check(done.returncode == 0 and len(words.split()) == 24 and words not in done.stderr, f"{done}")
    check(config.stat().st_mode & 0o777 == 0o600 and "storage" not in tomllib.loads(config.read_text()), config.read_text())
    check("already-exists" in run_weir("init", "--network", "none", env=home).stderr, "the file is replaced")
    check(run_weir("init", "--network", "devnet", "--budget", "10FIL/30d", "--force", *FREE_PORTS, env=home).stdout.strip()
          == words, "--force replaces the seed")

    node = Process("node", folder / ".local/share/weir", ["node"], home).start()
    try:
        check(node.wait_ready(), node.tail())
        api = Api(node.addresses["api"])
        check(run_weir("wallet", "seed", "show", "--yes", env=home).stdout.strip() == words, "the node has another seed")
        write_tree(folder / "source", {"a": b"a" * 100_000})
        weir(api, "sync", folder / "source", "photos")
        check(weir(api, "collection", "show", "photos")[0]["versioning"] == "on", "versions are off")
        weir(api, "bucket", "close", "global")
        check(weir(api, "status", "photos", "--wait")[0]["catalog"]["enabled"], "the catalog is off")
        check(all(piece["encrypted"] for piece in weir(api, "piece", "ls")), "encryption is off")
    finally:
        node.stop()
    (folder / ".local/share/weir").rename(folder / "unmounted")
    done = run_weir("node", env=home)
    check(done.returncode == 1 and "weir recover" in done.stderr, f"the node starts with a new seed: {done}")
    config.write_text("this is not TOML")
    check("configuration" in run_weir("node", env=home).stderr, "a broken default file is ignored")
    with devnet_node(folder, **home) as (_, api, _watch):
        check(weir(api, "collection", "new", "c")[0]["versioning"] == "off", "the default file is read despite --data")


def init_asks_at_a_terminal_until_the_answer_is_valid(folder: pathlib.Path) -> None:
    keyboard, terminal = pty.openpty()
    with Cluster(folder, 0) as network:
        chain = network.devnet.addresses["rpc"]
        os.write(keyboard, f"moon\n{chain}\n\n\n2FIL/30d\nmonitor\nhttps://monitor.invalid/ping\nmuch\n20GiB\n\n".encode())
        done = subprocess.run([WEIR, "init", "--json"], stdin=terminal, capture_output=True, text=True,
                              env=with_fake_systemd(folder, "exit 1"), timeout=DEADLINE, check=False)
    os.close(keyboard)
    os.close(terminal)
    check(done.returncode == 0 and done.stderr.count("Which network?") == done.stderr.count("How much") == 2, f"{done}")
    made = json.loads(done.stdout)
    written = tomllib.loads(pathlib.Path(made["config"]).read_text())
    check((written["chain"], written["budget"], written.get("storage")) == (chain, "2FIL/30d", None), f"{written}")
    check(written["heartbeat"] == "https://monitor.invalid/ping" and done.stderr.count("heartbeat?") == 2, f"{done}")
    check(written["keep-free"] == "20GiB" and done.stderr.count("larger than the disk?") == 2, f"{done}")
    check(f"Send FIL to {made['address']}" in done.stderr, done.stderr)
    check(re.search(r"The price of 6 copies is [\d.]+ FIL for each TiB.*How much", done.stderr, re.DOTALL), done.stderr)


def init_gives_warm_storage_its_own_budget_and_address(folder: pathlib.Path) -> None:
    home = home_in(folder)
    with Cluster(folder, 0) as network:
        done = run_weir("init", "--network", network.devnet.addresses["rpc"], "--storage", "warm", "--budget", "5USDFC", "--json",
                        *FREE_PORTS, env=home)
        check(done.returncode == 0, f"{done}")
        address = json.loads(done.stdout)["address"]
        check(f"for gas, to {address}" in done.stderr, done.stderr)
        node = Process("node", folder / ".local/share/weir", ["node"], home)
        network.others.append(node)
        check(node.start().wait_ready(), node.tail())
        account = json.loads(run_weir("warm", "--json", env=home).stdout)
        check((account["storage"], account["ethAddress"], [budget["limit"] for budget in account["budgets"]])
              == ("warm", address, [str(5 * 10**18)]), f"{account}")
        site = Site(Api(node.addresses["api"]), WarmDevnet(network.control, ""))
        site.deposit()
        write_tree(folder / "source", {"a": b"a" * 100_000})
        weir(site.api, "sync", folder / "source", "photos")
        site.until(lambda: weir(site.api, "status", "photos")[0]["verdict"] == "safe", "the proofs", 60)
        shown = weir(site.api, "status", "photos", json_lines=False)
        check(re.search(r"rent +0\.0*[1-9]\d* USDFC a month", shown) and " FIL " not in shown, shown)
        weir(site.api, "verify", "photos", folder / "source", "--from", "provider")


def a_removed_bucket_keeps_its_contents_and_their_encryption(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        def open_buckets() -> list[str]:
            return [bucket["name"] for bucket in api.everything("/api/v1/buckets", state="open")]

        api.upload("elsewhere", {"a": b"a"})
        watch.wait_for(event("content.assigned"))
        refused(api, "precondition", "bucket", "rm", "global")
        weir(api, "bucket", "new", "secret", "--encrypt")
        upload = api.post("/api/v1/uploads", {"name": "late", "bucket": "secret"})["id"]
        api.request("PUT", f"/api/v1/uploads/{upload}/files/a", b"l" * 5000)
        weir(api, "bucket", "rm", "secret", "--dry-run")
        refused(api, "not-found", "bucket", "rm", "secret", "--token", weir(api, "token", "new", "ann")[0]["token"])
        emptied = weir(api, "bucket", "rm", "secret")[0]["id"]
        check(open_buckets() == [""], f"{open_buckets()}")
        eventually(lambda: api.get(f"/api/v1/buckets/{emptied}")["state"] == "complete", "the empty bucket to be done")

        late = api.post(f"/api/v1/uploads/{upload}/commit")["id"]
        watch.wait_for(event("content.assigned", late))
        check(weir(api, "bucket", "delete", "secret")[0]["count"] == 1, "the upload that was running is not in the bucket")
        watch.wait_for(event("content.active", late))
        check(open_buckets() == [""] and [piece["encrypted"] for piece in weir(api, "piece", "ls")] == [True], "it is not encrypted")


def guessed_commands_work_or_get_a_hint(_folder: pathlib.Path) -> None:
    def meant(typed: str) -> str:
        return weir(None, *typed.split(), "--help")[0]["command"]

    for name in (line["command"] for line in weir(None, "help")):
        if name.split()[-1] in ("rm", "remove", "delete", "set", "add", "status"):
            check(meant(name) == name, f"{name} has another meaning")
    for typed, name in {"prep ls": "prep list", "rep set": "rep update", "prep new": "prep start", "prep rm": "prep remove",
                        "collection new": "collection create", "collection set": "collection change", "list": "ls",
                        "user key create": "user key new", "cluster ls": "cluster peers", "cluster pin new": "cluster pin add",
                        "ffs webhook delete": "ffs webhook rm", "queue new": "queue set", "pin list": "pin ls",
                        "swarm rm": "swarm disconnect", "deal new": "deal propose", "warm set": "warm budget"}.items():
        check(meant(typed) == name, f"{typed} is {meant(typed)}")
    for typed, hint in {"job": "weir queue", "put x": "weir add", "daemon": "weir node",
                        "bucket set x": "weir bucket rm", "s3 ls": "weir collection"}.items():
        done = run_weir(*typed.split())
        check(done.returncode == 2 and hint in done.stderr, f"{done}")


def errors_are_json_and_values_are_for_people(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _watch):
        for words, status, code in ((["stauts"], 2, "usage"), (["ls", "--sate"], 2, "usage"), (["ls", "no\"ne"], 1, "not-found")):
            done = run_weir("--json", *words, "--api", api.base)
            check((done.returncode, done.stdout, json.loads(done.stderr)["code"]) == (status, "", code), f"{done}")
        write_tree(folder / "source", {"a": b"a" * 2048})
        weir(api, "sync", folder / "source", "photos")
        weir(api, "collection", "commit", "photos")
        for words, pattern in ((["collection", "show", "photos"], r"committed +20\d\d-"), (["ls"], r"2.0 KiB +20\d\d-\S+ +a\n")):
            check(re.search(pattern, shown := weir(api, *words, json_lines=False)), shown)


if __name__ == "__main__":
    run_tests([init_sets_up_a_node_that_needs_no_option, init_asks_at_a_terminal_until_the_answer_is_valid,
               init_gives_warm_storage_its_own_budget_and_address, a_removed_bucket_keeps_its_contents_and_their_encryption,
               guessed_commands_work_or_get_a_hint, errors_are_json_and_values_are_for_people])
