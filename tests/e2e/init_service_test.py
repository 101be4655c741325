#!/usr/bin/env python3
"""The service runs the node that `weir init` made, and a node that stores plain data says so. systemctl is a stand-in."""
import json
import os
import pathlib
import re
import shlex
import socket
import subprocess

from support.cluster.fixture import Cluster
from support.harness import DEADLINE, ROOT, WEIR, Process, Skipped, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import run_weir
from support.node.set_up import SEED_WORDS, at_terminal, init_words, seed_word, with_fake_systemd


def the_user_unit_runs_the_node_of_init(folder: pathlib.Path) -> None:
    home = with_fake_systemd(folder) | {"XDG_CONFIG_HOME": str(folder / "100% $mine")}
    unit = folder / "100% $mine/systemd/user/weir.service"
    with Cluster(folder, 0) as network, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        status, screen = at_terminal([*init_words(network), "--budget", "none"], home, "", "maybe", "", seed_word, seed_word)
        check(status == 0 and "runs as a service" in screen, screen)
        calls = (folder / "calls").read_text()
        check(f"enable --quiet {unit}\nsystemctl --user restart weir.service\n" in calls and f"enable-linger {os.getuid()}" in calls, calls)
        program, *words = shlex.split(re.search(r"^ExecStart=(.*)", unit.read_text(), re.M)[1].replace("%%", "%").replace("$$", "$"))
        check(pathlib.Path(program) == WEIR.resolve(), program)
        manager.bind(f"\0weir-test-{os.getpid()}")
        manager.settimeout(DEADLINE)
        node = Process("node", folder / ".local/share/weir", words, {"HOME": "/", "NOTIFY_SOCKET": f"@weir-test-{os.getpid()}"})
        network.others.append(node.start())
        check(manager.recv(100) == b"READY=1", node.tail())
        shown = run_weir("wallet", "seed", "show", "--yes", env=home)
        check(shown.stdout.strip() == SEED_WORDS.search(screen)[0], f"the service has another seed: {shown}")

        unit.write_text("[Service]\n")
        check("Another unit" in run_weir("init", "--service", env=home).stderr and unit.read_text() == "[Service]\n", "it is replaced")
        unit.unlink()
        done = run_weir("init", "--service", env=home)
        check((done.returncode, done.stdout, unit.exists()) == (0, "", True), f"a node that exists gets no service: {done}")
        with_fake_systemd(folder, '[ "$2" != restart ]')
        done = run_weir("init", "--service", env=home)
        check(done.returncode == 1 and "journalctl --user" in done.stderr, f"{done}")


def system_sets_up_the_packaged_unit(folder: pathlib.Path) -> None:
    """In a mount namespace, with folders of the test as /etc and /var/lib."""
    is_root = os.geteuid() == 0
    unshare, account = ["unshare", "--mount", *([] if is_root else ["--map-root-user"])], 61234 if is_root else 0
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        raise Skipped("this user cannot create a mount namespace")
    write_tree(folder, {"etc/passwd": f"weir:x:{account}:{account}::/:/bin/false\n".encode(), "lib/other": b"",
                        "etc/weir.toml": (ROOT / "cmake/packaging/weir.toml").read_bytes()})
    home = with_fake_systemd(folder)

    def as_root(*words: str) -> list[str]:
        script = f'mount --bind "{folder}/etc" /etc && mount --bind "{folder}/lib" /var/lib && exec "$@"'
        return [*unshare, "sh", "-c", script, "sh", str(WEIR), *words]

    def run(*words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(as_root(*words), env=home, capture_output=True, text=True, timeout=DEADLINE, check=False)

    with Cluster(folder, 0) as network:
        init = [*init_words(network), "--system", "--yes", "--budget", "5USDFC"]
        check((made := run(*init)).returncode == 0 and not (folder / ".config").exists(), f"{made}")
        check("--system enable --quiet weir.service" in (folder / "calls").read_text(), "the unit is not enabled")
        check((folder / "etc/weir.toml").stat().st_mode & 0o777 == 0o640, "others can read the configuration")
        owners = {path.lstat().st_uid for path in (folder / "lib/weir").rglob("*")}
        check(owners == {account if is_root else os.geteuid()}, f"the data belongs to {owners}")
        check("already-exists" in run(*init).stderr, "the configuration is replaced")
        unit = (ROOT / "cmake/packaging/weir.service.in").read_text()
        node = Process("node", folder / "lib/weir", [], home)
        node.arguments = as_root(*re.search(r"^ExecStart=\S+ (.*)", unit, re.M)[1].split())
        network.others.append(node)
        check(node.start().wait_ready(), node.tail())
        check((shown := run("wallet", "seed", "show", "--yes")).stdout == made.stdout, f"the service has another seed: {shown}")
        check(json.loads(run("status", "--json").stdout)["encrypted"], "the service does not encrypt")


def plain_data_is_named_by_doctor_status_and_sync(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {"a": b"a"})
    for options in ([], ["--encrypt"]):
        with devnet_node(folder, *options) as (_, api, _watch):
            def warnings(name: str, *choice: str, api=api) -> list[bool]:
                synced = run_weir("sync", folder / "source", name, *choice, "--api", api.base)
                checks = {each["name"]: each for each in api.get("/api/v1/doctor")["checks"]}
                return ["unencrypted" in synced.stderr, checks["encryption"]["status"] == "warning",
                        "providers can read" in weir(api, "status", json_lines=False),
                        "unencrypted" in run_weir("status", name, "--api", api.base).stderr]

            check(warnings("photos") == [not options] * 4, f"with {options}: {warnings('photos')}")
            if options:
                check(all(warnings("site", "--no-encrypt")), f"a plain collection: {warnings('site')}")


if __name__ == "__main__":
    run_tests([the_user_unit_runs_the_node_of_init, system_sets_up_the_packaged_unit, plain_data_is_named_by_doctor_status_and_sync])
