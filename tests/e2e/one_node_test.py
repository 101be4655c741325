#!/usr/bin/env python3
"""A node has the same safe defaults in each way that the manual starts one. Only a demo lacks them."""
import contextlib
import json
import os
import pathlib
import re
import socket
import subprocess
import tarfile
import urllib.error
import urllib.request
from collections.abc import Iterator

from support.checks import same
from support.harness import DEADLINE, ROOT, WEIR, Process, Skipped, check, run_tests, write_tree
from support.node.processes import LISTENERS, started
from support.node.set_up import FREE_PORTS, home_in
from support.polling import eventually
from support.releases.recording import RELEASES
from support.releases.released_plain import FIRST
from support.values import Json

DAY, WEEK = "2880epochs", "604800s"
SWARM = ["--swarm", "/ip4/127.0.0.1/tcp/0"]


def status_for_stranger(url: str, body: bytes | None = None) -> int:
    try:
        with urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}), timeout=DEADLINE) as reply:
            return reply.status
    except urllib.error.HTTPError as refusal:
        return refusal.code


class Owner:
    """A user with a home folder, whose commands are given no token. `prefix` goes before each command."""

    def __init__(self, home: pathlib.Path, prefix: tuple[str, ...] = ()) -> None:
        home.mkdir(exist_ok=True)
        self.home, self.prefix, self.environment = home, prefix, home_in(home) | {"XDG_STATE_HOME": ""}
        self.data = home / ".local/share/weir"
        self.addresses: Json = {}

    def text(self, *words: object, typed: str = "") -> str:
        done = subprocess.run([*self.prefix, WEIR, *map(str, words)], env=self.environment, input=typed, capture_output=True, text=True,
                              timeout=DEADLINE, check=False)
        check(done.returncode == 0, f"{done}")
        return done.stdout

    def run(self, *words: object, typed: str = "") -> Json:
        return json.loads(self.text(*words, "--json", typed=typed).splitlines()[-1])

    def settings(self, *names: str) -> list[str]:
        config = self.run("api", "node")["config"]
        return [config[name] for name in names]

    @contextlib.contextmanager
    def node(self, *words: object, data: pathlib.Path | None = None, **environment: str) -> Iterator[Process]:
        self.environment["WEIR_API"] = ""
        node = Process("node", data or self.data, words, self.environment | environment, as_typed=True)
        node.arguments, node.log = [*self.prefix, *node.arguments], self.home.with_suffix(".log")
        try:
            check(node.start().wait_ready(), node.tail())
            self.addresses = node.addresses
            if "--data" in words:  # no file has its free port
                self.environment["WEIR_API"] = node.addresses["api"]
            yield node
            node.stop()
        finally:
            node.kill()

    def plain_node(self, *options: object, **environment: str) -> contextlib.AbstractContextManager[Process]:
        data = self.home / "data"
        return self.node("node", "--data", data, *LISTENERS, *options, data=data, **environment)


def check_access(owner: Owner) -> None:
    api, gateway = owner.addresses["api"], owner.addresses["gateway"]
    same(status_for_stranger(f"{api}/api/v1/wallets/seed/show", b'{"yes": true}'), 401)
    for path in ("/api/v1/collections", "/public/stats", "/public/info", "/public/net/addrs"):
        same((path, status_for_stranger(api + path)), (path, 401))
    write_tree(owner.home, {"leaflet": b"for all", "diary": b"for me"})
    public, private = (owner.run("add", owner.home / name, *options)["cid"] for name, options in (("leaflet", ["--public"]), ("diary", [])))
    eventually(lambda: status_for_stranger(f"{gateway}/ipfs/{public}") == 200, "the public file")
    same(status_for_stranger(f"{gateway}/ipfs/{private}"), 401)


def check_keeps_versions(owner: Owner, name: str) -> None:
    for files in (FIRST, {"thesis": b"encrypted by ransomware"}):
        write_tree(owner.home / "source", files)
        owner.run("sync", owner.home / "source", name)
    same(owner.text("cat", f"{name}@previous/thesis").encode(), FIRST["thesis"])
    shown = owner.run("collection", "show", name)
    same([shown[field] for field in ("keepWithin", "keepMonthly", "keepYearly")], [30 * 86400, 12, 10])


def check_settings(owner: Owner) -> None:
    check_keeps_versions(owner, "work")
    same(owner.settings("encrypt", "catalog", "warm-wait", "scrub-interval"), ["true", "true", DAY, WEEK])


def check_storage(owner: Owner) -> None:
    check_settings(owner)
    eventually(lambda: owner.text("bucket", "ls", "--state", "open", "--json"), "the bucket")
    owner.run("bucket", "close", "global")
    eventually(lambda: '"encrypted":true' in owner.text("piece", "ls", "--json"), "an encrypted piece")


def check_safe(owner: Owner) -> None:
    check_access(owner)
    check_storage(owner)


@contextlib.contextmanager
def chain(folder: pathlib.Path, *options: str) -> Iterator[str]:
    with started(folder, "chain", "devnet", *options) as addresses:
        yield addresses["rpc"]


def real_chain(folder: pathlib.Path) -> contextlib.AbstractContextManager[str]:
    return chain(folder, "--network-name", "trial")


def init_with_each_kind_of_network(folder: pathlib.Path) -> None:
    with real_chain(folder) as url:
        for name, options in {"none": ["none"], "url": [url, "--budget", "1FIL/30d"], "devnet": ["devnet"],
                              "named": ["calibration", "--chain", url, "--budget", "5USDFC"]}.items():
            owner = Owner(folder / name)
            owner.run("init", "--yes", "--network", *options, *FREE_PORTS)
            with owner.node("node"):
                (check_storage if name == "devnet" else check_safe)(owner)


def a_plain_node_without_a_network_or_on_a_real_one(folder: pathlib.Path) -> None:
    with real_chain(folder) as url:
        for name, options in {"none": [], "real": ["--chain", url]}.items():
            with (owner := Owner(folder / name)).plain_node(*options):
                check_safe(owner)
                other = subprocess.run([WEIR, "status", "--api", owner.addresses["api"]], env=home_in(folder), capture_output=True,
                                       text=True, timeout=DEADLINE, check=False)
                check("requires a token" in other.stderr, f"another user has found the token: {other}")
            same(list((owner.home / ".local/state/weir/nodes").iterdir()), [])


def a_chain_that_does_not_answer_counts_as_real(folder: pathlib.Path) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        with (owner := Owner(folder / "home")).plain_node("--chain", f"http://127.0.0.1:{closed.getsockname()[1]}"):
            check_access(owner)
            check_settings(owner)  # nothing is packed before the first head


def the_packaged_unit_with_its_file_unchanged(folder: pathlib.Path) -> None:
    """In a mount namespace, with folders of the test as /etc and /var/lib."""
    unshare = ("unshare", "--mount", *(() if os.geteuid() == 0 else ("--map-root-user",)))
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        raise Skipped("this user cannot create a mount namespace")
    config = re.sub(r'(?m)^#(api|gateway|pieces) = .*', r'\1 = "127.0.0.1:0"', (ROOT / "cmake/packaging/weir.toml").read_text())
    write_tree(folder, {"etc/weir.toml": config.encode(), "lib/other": b""})
    script = f'mount --bind "{folder}/etc" /etc && mount --bind "{folder}/lib" /var/lib && exec "$@"'
    root = Owner(folder / "root", (*unshare, "sh", "-c", script, "sh"))
    words = re.search(r"^ExecStart=\S+ (.*)", (ROOT / "cmake/packaging/weir.service.in").read_text(), re.M)[1].split()
    with root.node(*words, data=folder / "lib/weir", HOME=str(folder / "service")):
        check_safe(root)


def a_member_of_a_cluster(folder: pathlib.Path) -> None:
    first, second = Owner(folder / "first"), Owner(folder / "second")
    with first.plain_node(*SWARM, "--cluster", "--member-name", "a"):
        with second.plain_node(*SWARM, "--join", first.run("cluster", "invite")["token"], "--member-name", "b"):
            eventually(lambda: (second.home / "data/admin-token").exists(), "the member's token")
            check_safe(second)


def the_answers_of_init_stay_with_the_folder_and_are_recovered(folder: pathlib.Path) -> None:
    names = ("budget", "storage", "keep-free", "min-free", "offload-early", "heartbeat")
    old, moved, new = (Owner(folder / name) for name in ("old", "moved", "new"))
    with real_chain(folder) as url, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monitor = f"http://127.0.0.1:{closed.getsockname()[1]}/secret"
        words = old.run("init", "--yes", "--network", "calibration", "--chain", url, "--storage", "market", "--budget", "1FIL/30d",
                        "--keep-free", "8MiB", "--heartbeat", monitor, "--vault", folder / "vault", *FREE_PORTS)["words"]
        config = old.home / ".config/weir/config.toml"
        config.write_text(config.read_text().replace("1FIL/30d", "2FIL/30d"))
        with old.node("node", "--data", old.data):
            answers = old.settings(*names)
            same(answers, ["2 FIL/86400epochs", "", str(8 << 20), str(2 << 20), "true", "(hidden)"])
        old.data.rename(moved.home / "data")
        with moved.plain_node():
            same(moved.settings(*names, "chain"), [*answers, url])
            check_safe(moved)
            moved.run("vault", "sync", "main", "--wait")
        report = new.text("recover", "--vault", folder / "vault", *FREE_PORTS, typed=words)
        with new.node("node") as node:
            same(new.settings(*names), answers)
            check_safe(new)
        check("heartbeat" in report and monitor not in report + node.log.read_text(), "the monitor's URL is shown")


def released_folder(folder: pathlib.Path, name: str) -> Owner:
    owner = Owner(folder / name)
    with tarfile.open(RELEASES / "9e816da6/plain.tar.gz") as tar:
        tar.extractall(folder / "released")
    (folder / "released" / name).rename(owner.home / "data")
    return owner


def a_folder_of_the_previous_release(folder: pathlib.Path) -> None:
    with (owner := released_folder(folder, "plain")).plain_node():
        check_safe(owner)
        check_keeps_versions(owner, "synced")
        shown = [owner.run("collection", "show", name) for name in ("forever", "bucket")]
        same([(each["versioning"], each["keepWithin"]) for each in shown], [("on", 0), ("off", 0)])
    with (owner := released_folder(folder, "chosen")).plain_node():
        same(owner.settings("encrypt", "catalog", "versions"), ["false"] * 3)


def an_explicit_setting_wins_and_lasts(folder: pathlib.Path) -> None:
    owner = Owner(folder / "home")
    write_tree(folder, {"off.toml": b"encrypt = false\nno-catalog = true\nrequire-token = false\n"})
    for options in (["--config", folder / "off.toml", "--no-versions"], []):
        with owner.plain_node(*options):
            same(owner.run("collection", "create", f"c{len(options)}")["versioning"], "off")
            same(owner.settings("encrypt", "catalog", "versions"), ["false"] * 3)
            same(status_for_stranger(owner.addresses["api"] + "/api/v1/collections"), 401 if not options else 200)
            same(len(owner.run("wallet", "seed", "show", "--yes")["words"].split()), 24)  # one upload may ask for encryption


def a_demo_is_open_and_plain_from_its_first_start(folder: pathlib.Path) -> None:
    owner = Owner(folder / "home")
    with chain(folder) as url:
        for options, wait in (([], ""), (["--storage", "warm"], DAY)):
            with owner.plain_node("--chain", url, *options):
                same(status_for_stranger(owner.addresses["api"] + "/api/v1/collections"), 200)
                same(owner.settings("encrypt", "catalog", "versions", "warm-wait"), ["false", "false", "false", wait])
        with owner.plain_node("--chain", url, WEIR_DEVNET_CLOCK_OFFSET="8d") as node:
            eventually(lambda: " scrub: " in node.log.read_text(), "a scrub, which no option has asked for")


def an_auth_server_requires_its_token(folder: pathlib.Path) -> None:
    owner, data = Owner(folder / "home"), folder / "auth"
    with owner.node("auth-server", "--data", data, "--api", "127.0.0.1:0", data=data):
        same(status_for_stranger(owner.addresses["api"] + "/api/v1/users", b'{"name": "eve", "admin": true}'), 401)
        check(owner.run("user", "create", "alice")["token"], "the owner cannot create a user")


if __name__ == "__main__":
    run_tests([init_with_each_kind_of_network, a_plain_node_without_a_network_or_on_a_real_one,
               a_chain_that_does_not_answer_counts_as_real, the_packaged_unit_with_its_file_unchanged, a_member_of_a_cluster,
               the_answers_of_init_stay_with_the_folder_and_are_recovered, a_folder_of_the_previous_release,
               an_explicit_setting_wins_and_lasts, a_demo_is_open_and_plain_from_its_first_start, an_auth_server_requires_its_token])
