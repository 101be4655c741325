#!/usr/bin/env python3
"""The guard against private addresses behind a proxy. All addresses and names belong to the test's own namespaces."""
import ctypes
import pathlib
import subprocess
import urllib.parse

from support.harness import check, devnet_node, run_tests, weir
from support.node.faults import run_weir
from support.servers.office import forward_proxy
from support.servers.simulated_internet import HOME, SERVERS, enter
from support.servers.webhook_receiver import Receiver

CLONE_NEWNS = 0x20000


def the_proxy_gets_only_checked_public_addresses(folder: pathlib.Path) -> None:
    (folder / "hosts").write_text(f"{SERVERS[0]} outside.test\n{HOME} inside.test\n")
    check(ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0, "no mount namespace")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["mount", "--bind", folder / "hosts", "/etc/hosts"], check=True)
    receiver = Receiver()
    path = urllib.parse.urlparse(receiver.url).path
    routes = {f"{host}:8080": receiver.url for host in (SERVERS[0], HOME, "outside.test", "inside.test")}
    with forward_proxy(routes) as (proxy, asked), devnet_node(folder, "--proxy", proxy) as (_, api, _watch):
        weir(api, "ffs", "create", "team")

        def deliver(host: str) -> subprocess.CompletedProcess[str]:
            hook = weir(api, "ffs", "webhook", "add", f"http://{host}:8080{path}", "--instance", "team")[0]
            return run_weir("ffs", "webhook", "test", hook["id"], "--instance", "team", "--api", api.base)

        for host in ("inside.test", HOME):
            check("not a public" in (done := deliver(host)).stdout + done.stderr and not asked, f"{done}, {asked}")
        check((done := deliver("outside.test")).returncode == 0 and set(asked) == {f"CONNECT {SERVERS[0]}:8080"}, f"{done}, {asked}")


if __name__ == "__main__":
    enter()
    run_tests([the_proxy_gets_only_checked_public_addresses])
