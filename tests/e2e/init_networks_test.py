#!/usr/bin/env python3
"""`weir init` for mainnet and Calibration, always with the devnet as their endpoint."""
import json
import pathlib
import re
import socket
import subprocess
import tomllib

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, WEIR, Api, Process, check, run_tests, write_tree
from support.node.faults import answer, run_weir
from support.node.set_up import FREE_PORTS, at_terminal, home_in, init_words, seed_word, with_fake_systemd
from support.polling import eventually
from support.servers.office import relay
from support.warm.devnet import WarmDevnet

USDFC = 10**18


def start_node(network: Cluster, folder: pathlib.Path) -> Process:
    node = Process("node", folder / ".local/share/weir", ["node"], home_in(folder))
    network.others.append(node)
    check(node.start().wait_ready(), node.tail())
    return node


def as_owner(folder: pathlib.Path, *words: object) -> str:
    done = run_weir(*words, env=home_in(folder))
    check(done.returncode == 0, f"{done}")
    return done.stdout


def a_named_network_gets_warm_storage_and_a_token(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as network:
        eventually(lambda: "\nready\n" in network.devnet.log.read_text(), "the devnet to say that it is ready")
        init = init_words(network, "mainnet")
        for wrong in ([], ["--budget", "none", "--auto-deposit"], ["--budget", "none", "--set", "auto-deposit=true"],
                      ["--storage", "market", "--budget", "1FIL/30d", "--auto-deposit"]):
            done = run_weir(*init, "--yes", *wrong, env=home_in(folder))
            check(done.returncode == 2 and "budget" in done.stderr and not (folder / ".local").exists(), f"{done}")
        with open(folder / "words", "w") as words:
            (folder / "words").chmod(0o644)
            done = subprocess.run([WEIR, *init, "--yes", "--budget", "5USDFC"], stdout=words, stderr=subprocess.PIPE, text=True,
                                  env=home_in(folder), timeout=DEADLINE, check=False)
        check(done.returncode == 0 and (folder / "words").stat().st_mode & 0o777 == 0o600, f"{done}")
        check(all(text in done.stderr for text in ("warm", "keep-free", "5 USDFC a month for each TiB", "for gas, to 0x")), done.stderr)
        check("changes below 28.0 MiB wait for others, which keeps their uploads to 0.048 USDFC" in done.stderr, done.stderr)
        written = tomllib.loads((folder / ".config/weir/config.toml").read_text())
        check([written.get(name) for name in ("storage", "keep-free", "require-token", "auto-deposit", "chain-rate")]
              == ["warm", "20GiB", True, None, None], f"{written}")
        check((written["min-free"], written["offload-early"]) == ("5GiB", True), f"{written}")
        check("`min-free` is 5" in done.stderr and "`offload-early` is on" in done.stderr, done.stderr)

        node = start_node(network, folder)
        api = Api(node.addresses["api"])
        check(answer(api, "GET", "/api/v1/wallets")[0] == 401, "loopback needs no token")
        check(as_owner(folder, "wallet", "seed", "show", "--yes") == (folder / "words").read_text(), "the node has another seed")
        as_owner(folder, "status", "--api", api.base)
        with relay(api.base) as elsewhere:
            done = run_weir("status", "--api", elsewhere, env=home_in(folder))
            check(done.returncode == 1 and "requires a token" in done.stderr, f"the token went to another address: {done}")
        token = re.fullmatch(re.escape(api.base) + r"/#/signin\?token=(\S+)\n", as_owner(folder, "dashboard"))[1]
        check(api.post("/api/v1/session", {"token": token})["admin"], "the link does not sign in")

        node.stop()
        (node.folder / "admin-token").unlink()  # as after a recovery
        start_node(network, folder)
        as_owner(folder, "status")


def after_a_crash_the_token_goes_to_no_other_server(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as network:
        as_owner(folder, *init_words(network), "--yes", "--budget", "5USDFC")
        node = start_node(network, folder)
        node.kill()
        with socket.create_server(("127.0.0.1", 0)) as other:
            url = f"http://127.0.0.1:{other.getsockname()[1]}"
            (node.folder / "addresses.json").write_text(json.dumps({"api": url}))  # as if it had taken the node's port
            other.settimeout(DEADLINE)
            with subprocess.Popen([WEIR, "collection", "ls", "--api", url], env=home_in(folder), stderr=subprocess.DEVNULL) as command:
                with other.accept()[0] as connection:
                    request = connection.recv(1 << 16).decode()
                    command.kill()
            check(request.startswith("GET") and (node.folder / "admin-token").read_text().strip() not in request, "it got the token")

        check(node.start().wait_ready(), node.tail())
        as_owner(folder, "collection", "ls")

        # As in a container. The running node keeps its listener on loopback.
        config, port = folder / ".config/weir/config.toml", node.addresses["api"].rpartition(":")[2]
        text, count = re.subn(r"(?m)^api = .*", f'api = "0.0.0.0:{port}"', config.read_text())
        check(count == 1, text)
        config.write_text(text)
        as_owner(folder, "collection", "ls")


def a_terminal_gets_the_price_the_offers_and_a_check_of_the_words(folder: pathlib.Path) -> None:
    home, config = with_fake_systemd(folder, "exit 1"), folder / ".config/weir/config.toml"
    with Cluster(folder, 0) as network:
        status, screen = at_terminal(init_words(network), home, "5USDFC", "", "", "", "wrong")
        check(status == 1 and "not the word" in screen and not config.exists(), screen)
        check(screen.index("for each TiB") < screen.index("How much"), screen)
        status, screen = at_terminal([*init_words(network), "--force"], home, "5USDFC", "", "", "", seed_word, seed_word)
        check(status == 0 and tomllib.loads(config.read_text())["auto-deposit"], screen)
        status, screen = at_terminal([*init_words(network), "--force", "--yes", "--budget", "5USDFC", "--keep-free", "none"], home)
        check(not {"keep-free", "min-free", "offload-early"} & set(tomllib.loads(config.read_text())), screen)
        check(status == 0 and "\n> " not in screen and "auto-deposit" not in config.read_text(), screen)
        status, screen = at_terminal([*init_words(network), "--force", "--yes", "--budget", "5USDFC", "--set", "keep-free=2GiB"], home)
        check({"keep-free", "min-free", "offload-early"} & set(tomllib.loads(config.read_text())) == {"keep-free"}, screen)
        check("does not set `min-free` and `offload-early`" in screen, screen)


def a_chosen_keep_free_keeps_what_goes_with_it(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as network:
        for size, min_free, early in (("100GiB", "5GiB", True), ("2GiB", "512MiB", True), ("0", None, None)):
            as_owner(folder, *init_words(network), "--force", "--yes", "--budget", "5USDFC", "--keep-free", size)
            written = tomllib.loads((folder / ".config/weir/config.toml").read_text())
            check([written.get(name) for name in ("keep-free", "min-free", "offload-early")] == [size, min_free, early], written)


def arriving_usdfc_is_deposited_and_a_withdrawal_is_not(folder: pathlib.Path) -> None:
    with Cluster(folder, 0) as network:
        address = json.loads(as_owner(folder, *init_words(network), "--yes", "--budget", "5USDFC", "--auto-deposit", "--json"))["address"]
        node = start_node(network, folder)
        net = WarmDevnet(network.control, "")

        def balances() -> tuple[int, int]:
            net.advance(2)
            account = json.loads(as_owner(folder, "warm", "--json"))
            return round(int(account["tokens"]) / USDFC), round(int(account["funds"]) / USDFC)

        def has_step(code: str) -> bool:  # unlike `weir warm`, it does not make the node read its account
            net.advance(5)
            return json.loads(as_owner(folder, "status", "--json"))["nextStep"]["code"] == code

        net.fund(address, "10USDFC")
        eventually(lambda: balances() == (10, 0), "the USDFC, which waits for gas")
        net.fund(address, "1FIL")
        eventually(lambda: has_step("data"), "the deposit")
        as_owner(folder, "wallet", "withdraw", "4USDFC")
        eventually(lambda: balances() == (4, 6), "the withdrawal")
        net.fund(address, "3USDFC")
        eventually(lambda: balances() == (4, 9), "the deposit of what has arrived")

        as_owner(folder, "warm", "budget", "none")
        net.fund(address, "2USDFC")
        eventually(lambda: balances() == (6, 9), "the USDFC")
        check("deposits nothing" in run_weir("doctor", env=home_in(folder)).stdout, "the doctor does not miss the budget")
        check([balances() for _ in range(3)] == [(6, 9)] * 3, "the node deposits without a budget")
        as_owner(folder, "warm", "budget", "5USDFC")
        eventually(lambda: balances() == (4, 11), "the deposit with a budget")

        write_tree(folder / "source", {"a": b"a" * 5000})
        as_owner(folder, "sync", folder / "source", "home")
        as_owner(folder, "bucket", "flush")
        eventually(lambda: net.advance(60) or json.loads(as_owner(folder, "status", "home", "--json"))["verdict"] == "safe", "the proofs")

        as_owner(folder, "catalog", "write")
        eventually(lambda: net.advance(60) or json.loads(as_owner(folder, "api", "catalog.status", "--json"))["upToDate"], "the catalog")
        words, second = as_owner(folder, "wallet", "seed", "show", "--yes"), folder / "second"
        node.stop()
        done = subprocess.run([WEIR, "recover", "--chain", network.devnet.addresses["rpc"], *FREE_PORTS, "--set", "keep-free=1GiB"],
                              input=words, text=True, capture_output=True, env=home_in(second), timeout=DEADLINE, check=False)
        check(done.returncode == 0 and "`public-url`" in done.stderr and "`keep-free`" not in done.stderr, f"{done}")
        check(tomllib.loads((second / ".config/weir/config.toml").read_text())["auto-deposit"], "auto-deposit has not come back")
        api = Api(start_node(network, second).addresses["api"])
        check(answer(api, "GET", "/api/v1/wallets")[0] == 401, "the recovered node needs no token")
        check("home" in as_owner(second, "status"), "the owner's commands do not find the new token")


if __name__ == "__main__":
    run_tests([a_named_network_gets_warm_storage_and_a_token, a_terminal_gets_the_price_the_offers_and_a_check_of_the_words,
               a_chosen_keep_free_keeps_what_goes_with_it, after_a_crash_the_token_goes_to_no_other_server,
               arriving_usdfc_is_deposited_and_a_withdrawal_is_not])
