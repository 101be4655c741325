#!/usr/bin/env python3
"""Keys from one seed phrase, sealed at rest, through the public API and the command line."""
import contextlib
import http.client
import json
import os
import subprocess

from support.clients.ffs_tenant import Tenant, refused
from support.harness import CRASHED, DEADLINE, WEIR, Failure, check, devnet_node, run_tests, weir


def addresses(api):
    return [w["addr"] for w in weir(api, "wallet", "ls")]


def words_of(api):
    return weir(api, "wallet", "seed", "show", "--yes")[0]["words"]


def restore(api, words, *options, expect=0):
    done = subprocess.run([str(WEIR), "wallet", "restore", *options, "--json", "--api", api.base], input=words, text=True,
                          capture_output=True, timeout=DEADLINE)
    check(done.returncode == expect, f"{done.returncode}: {done.stdout}{done.stderr}")
    check(words.split()[0] + " " + words.split()[1] not in done.stdout + done.stderr, "the words are repeated")
    return json.loads(done.stdout) if expect == 0 else done.stderr


def at_rest(folder):
    return b"".join(p.read_bytes() for p in folder.rglob("*") if p.is_file() and not p.name.endswith(".sock"))


def words_bring_addresses_back_on_another_machine(folder):
    (folder / "a").mkdir()
    (folder / "b").mkdir()
    with devnet_node(folder / "a") as (node, api, _):
        weir(api, "wallet", "new", "--name", "second")
        tenant = Tenant(api).get("/wallets")["items"][0]["addr"]
        made = [*addresses(api), tenant]
        check(len(set(made)) == 3, f"the instance's address is among the node's: {made}")
        seed = api.get("/api/v1/wallets/seed")
        check(seed["next"] == 3 and seed["notFromSeed"] == [] and "words" not in seed, f"{seed}")
        weir(api, "wallet", "seed", "show", expect=2)
        refused("invalid-argument", api.post, "/api/v1/wallets/seed/show", {})
        words = words_of(api)
        check(len(words.split()) == 24, "not 24 words")
        key = api.request("POST", "/api/v1/wallets/seed/show", {"yes": True}, {"Idempotency-Key": "again"})
        check(key["words"] == words, "other words")
    phrase = " ".join(words.split()[:3]).encode()
    check(phrase not in at_rest(folder), "the words are on the disk, or in the log")
    with devnet_node(folder / "b") as (_, api, _w):
        refused_words = restore(api, words, "--addresses", "3", expect=1)
        check("different seed" in refused_words, refused_words)
        own = addresses(api)
        back = restore(api, words, "--addresses", "3", "--replace")
        check(sorted(back["addresses"]) == sorted(made) and back["next"] == 3, f"{back} of {made}")
        check(sorted(addresses(api)) == sorted(own + made), "an address is missing, or there twice")
        fresh = weir(api, "wallet", "new")[0]["addr"]
        check(fresh not in made, "an index was used twice")
        check(api.get("/api/v1/wallets/seed")["notFromSeed"] == own, "the former address is not named")
        secret = weir(api, "wallet", "export", tenant, "--yes")[0]["secret"]
        check(b"secp256k1" in bytes.fromhex(secret), "not as Lotus has it")
        check(restore(api, "abandon " * 24, "--addresses", "1", expect=1), "")


def the_operator_says_which_address_pays(folder):
    with devnet_node(folder) as (_, api, watch):
        first = addresses(api)[0]
        second = weir(api, "wallet", "new", "--name", "second")[0]["addr"]
        weir(api, "wallet", "send", second, "2FIL")
        watch.wait_for(lambda e: e["kind"] == "message.landed")
        check(weir(api, "wallet", "default", second)[0]["isDefault"], "it was not taken")
        own = weir(api, "wallet", "balance")[0]
        check((own["addr"], own["balance"], own["problem"]) == (second, str(2 * 10**18), None), f"{own}")
        check([w["addr"] for w in api.get("/api/v1/wallets")["items"] if w["isDefault"]] == [second], "two pay")
        refused("insufficient-funds", api.post, f"/api/v1/wallets/{second}/escrow", {"amount": "3FIL"})
        weir(api, "wallet", "send", first, "1FIL", "--wallet", second)


def free_escrow_comes_back(folder):
    with devnet_node(folder) as (_, api, watch):
        def escrow_after(*words):
            message = weir(api, "wallet", *words)[0]["message"]
            watch.wait_for(lambda e: e["kind"] == "message.landed" and e["fields"]["cid"] == message)
            return int(weir(api, "wallet", "balance")[0]["escrow"])

        own = addresses(api)[0]
        check(escrow_after("add-escrow", "2FIL") == 2 * 10**18, "it is not there")
        check(escrow_after("withdraw", "0.5FIL") == 15 * 10**17, "another amount came back")
        refused("insufficient-funds", api.post, f"/api/v1/wallets/{own}/withdraw", {"amount": "2FIL"})
        check(escrow_after("withdraw", "all", "--wallet", own) == 0, "something is left")
        weir(api, "wallet", "withdraw", "all", expect=1)


def whoever_repeats_an_order_after_a_crash_pays_once(folder):
    order = {"Idempotency-Key": "once"}
    with devnet_node(folder, WEIR_CRASH_AT="message.pushed:2") as (node, api, watch):
        tenant = Tenant(api)
        watch.wait_for(lambda e: e["kind"] == "message.landed")
        own = tenant.get("/wallets")["items"][0]["addr"]
        path = f"/api/v1/ffs/instances/{tenant.made['id']}/wallets/{own}/fund"
        with contextlib.suppress(OSError, http.client.HTTPException):
            api.request("POST", path, {"amount": "1FIL"}, order)
            raise Failure("it did not crash")
        check(node.wait_exit() == CRASHED, "it ended otherwise")
    with devnet_node(folder) as (_, api, watch):
        message = api.request("POST", path, {"amount": "1FIL"}, order)["message"]
        watch.wait_for(lambda e: e["kind"] == "message.landed" and e["fields"]["cid"] == message)
        check(api.get(f"/api/v1/wallets/{own}")["balance"] == str(125 * 10**16), "another amount came")


def a_balance_that_the_chain_does_not_tell_is_unknown(folder):
    with devnet_node(folder) as (_, api, _w):
        api.post("/api/v1/devnet/rpc-outage", {"on": True})
        held = api.get("/api/v1/wallets")["items"][0]
        check((held["balance"], held["escrow"]) == (None, None) and held["problem"]["message"], f"{held}")
        check("unknown" in weir(api, "wallet", "ls", json_lines=False), "the command says something else")
        weir(api, "wallet", "balance", expect=1)
        api.post("/api/v1/devnet/rpc-outage", {"on": False})
        check(int(api.get("/api/v1/wallets")["items"][0]["balance"]) > 0, "it is still unknown")


def keys_open_with_their_passphrase_only(folder):
    secret = folder / "passphrase"
    secret.write_text("a long passphrase\n")
    secret.chmod(0o600)
    with devnet_node(folder) as (_, api, _w):
        before = addresses(api)
        check((folder / "node" / "keys.key").exists(), "no key file")
    with devnet_node(folder, "--wallet-key-file", secret) as (_, api, _w):
        check(addresses(api) == before, "other addresses")
        check(not (folder / "node" / "keys.key").exists(), "the key file is still there")
    for wrong in ({}, {"WEIR_WALLET_PASSPHRASE": "another"}):
        try:
            with devnet_node(folder, **wrong):
                pass
        except Failure as ended:
            check("encrypted with" in str(ended), f"{ended}")
        else:
            raise Failure("it opened")
    with devnet_node(folder, WEIR_WALLET_PASSPHRASE="a long passphrase") as (_, api, _w):
        check(addresses(api) == before, "other addresses")
        words_of(api)


def reseal(folder, *options, expect=0, typed=None, **environment):
    """The answer, or what it says on the standard error."""
    done = subprocess.run([str(WEIR), "wallet", "passphrase", "--data", str(folder / "node"), *map(str, options), "--json"],
                          input=typed, text=True, capture_output=True, timeout=DEADLINE,
                          env={**os.environ, **environment})
    check(done.returncode == expect, f"{done.returncode}: {done.stdout}{done.stderr}")
    check(typed is None or typed.strip() not in done.stdout + done.stderr, "the passphrase is repeated")
    return json.loads(done.stdout) if expect == 0 else done.stderr


def another_passphrase_takes_the_place_of_the_former(folder):
    first, second = folder / "first", folder / "second"
    first.write_text("the first one\n")
    second.write_bytes(bytes(range(1, 200)))
    for file in (first, second):
        file.chmod(0o600)
    with devnet_node(folder) as (_, api, _w):
        before = addresses(api)
        words = words_of(api)
        check("in use by another node" in reseal(folder, "--new", first, expect=1), "the node runs")
    check("--new FILE" in reseal(folder, expect=2), "what the new one is was not said")
    check("--new FILE" in reseal(folder, "--new", first, "--own", expect=2), "both")
    check(reseal(folder, "--new", first) == {"sealedWith": "given"}, "another answer")
    check(not (folder / "node" / "keys.key").exists(), "two ways in")
    check("encrypted with" in reseal(folder, "--new", second, expect=1), "no present one")
    check("different passphrase" in reseal(folder, "--wallet-key-file", second, "--new", second, expect=1),
          "a wrong one")
    reseal(folder, "--wallet-key-file", first, "--new", second)
    with devnet_node(folder, "--wallet-key-file", second) as (_, api, _w):
        check(addresses(api) == before and words_of(api) == words, "other keys")
    reseal(folder, "--wallet-key-file", second, "--new", "-", typed="typed in\n")
    with devnet_node(folder, WEIR_WALLET_PASSPHRASE="typed in") as (_, api, _w):
        check(addresses(api) == before, "other addresses")
    check(reseal(folder, "--own", WEIR_WALLET_PASSPHRASE="typed in") == {"sealedWith": "own"}, "another answer")
    with devnet_node(folder) as (_, api, _w):
        check(addresses(api) == before and words_of(api) == words, "other keys")
    check("not the data folder" in reseal(folder / "nowhere", "--own", expect=1), "a folder that is none")


def killed_at_any_moment_one_of_both_opens(folder):
    secrets = [folder / name for name in ("a", "b")]
    for file in secrets:
        file.write_text(f"passphrase {file.name}\n")
        file.chmod(0o600)
    with devnet_node(folder) as (_, api, _w):
        before = addresses(api)
    reseal(folder, "--new", secrets[0])
    for _ in range(6):
        started = subprocess.Popen([str(WEIR), "wallet", "passphrase", "--data", str(folder / "node"),
                                    "--wallet-key-file", str(secrets[0]), "--new", str(secrets[1])],
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        lock = folder / "node" / "keys"
        names = {p.name for p in lock.iterdir()}
        while started.poll() is None and {p.name for p in lock.iterdir()} == names:
            pass
        started.kill()
        started.wait()
        if subprocess.run([str(WEIR), "wallet", "passphrase", "--data", str(folder / "node"), "--wallet-key-file",
                           str(secrets[0]), "--new", str(secrets[0])], capture_output=True).returncode:
            secrets.reverse()
    with devnet_node(folder, "--wallet-key-file", secrets[0]) as (_, api, _w):
        check(addresses(api) == before, "other addresses")


run_tests([words_bring_addresses_back_on_another_machine, the_operator_says_which_address_pays, free_escrow_comes_back,
           whoever_repeats_an_order_after_a_crash_pays_once,
           a_balance_that_the_chain_does_not_tell_is_unknown, keys_open_with_their_passphrase_only,
           another_passphrase_takes_the_place_of_the_former, killed_at_any_moment_one_of_both_opens])
