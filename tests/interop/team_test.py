#!/usr/bin/env python3
"""The team rehearsal: one node behind each of the shipped proxy files, with TLS, and its users on another host.

The two hosts are network namespaces that have no other way out. WEIR_SHOTS names a folder for the dashboard's screenshots.
"""
import gzip
import json
import os
import pathlib
import sys
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from packages import python_with
from support.checks import same
from support.harness import ROOT, check, run_tests, same_trees, write_tree
from support.home.link import enter_namespaces
from support.polling import eventually
from support.values import MIB, data_of
from team_site import Proxy, Site, bare_nginx, caddy, install_browser_driver, nginx, site_behind

BOTO3 = "boto3==1.45.15"
API, S3 = "https://weir.example.org", "https://s3.example.org"
FILES = {"video.mp4": data_of(1, 20 * MIB + 3), "empty": b"", "a b/ü+&=%.txt": b"odd name",
         **{f"notes/{number}": data_of(number, 3000 * number) for number in range(40)}}


def syncs_and_restores(site: Site) -> None:
    site.weir("sync", "source", "docs")
    same(site.weir("sync", "source", "docs")[-1]["files"], 0)
    site.weir("get", "docs", "-o", "back")
    check(same_trees(site.folder / "source", site.folder / "back"), "the files came back changed")
    check(site.status_of(f"{API}/api/v1/collections/docs", token=site.bob) == 404, "another user sees the collection")


def uses_s3(site: Site) -> None:
    key = site.weir("s3", "key", "new", token=site.bob)[0]
    site.environment |= {"AWS_ACCESS_KEY_ID": key["accessKey"], "AWS_SECRET_ACCESS_KEY": key["secretKey"]}
    options = ["--any-case"] if site.folder.name == "caddy" else []  # Go capitalizes the names of headers
    site.run(python_with(BOTO3), ROOT / "tests/interop/clients/s3_boto3.py", S3, *options)
    (site.folder / "packed.gz").write_bytes(packed := gzip.compress(b"text" * 1000))
    url = site.run(python_with(BOTO3), ROOT / "tests/interop/clients/s3_headers.py", S3, "packed.gz").strip()
    site.run("curl", "-fsS", "-o", "fetched.gz", url)
    same((site.folder / "fetched.gz").read_bytes(), packed)

    restic = ["restic", "--no-cache", "--repo", f"s3:{S3}/backups"]
    site.run(*restic, "init")
    site.run(*restic, "backup", "source")
    site.run(*restic, "restore", "latest", "--target", "restored")
    check(same_trees(site.folder / "source", site.folder / "restored/source"), "restic's files came back changed")


def reaches_every_listener(site: Site) -> None:
    cid = site.weir("add", "source/a b")[-1]["cid"]
    for method, url in [("GET", f"{API}/api/v1/tokens"), ("GET", f"https://gateway.example.org/ipfs/{cid}/"),
                        ("POST", "https://kubo.example.org/api/v0/id"), ("POST", "https://ipfs-proxy.example.org/api/v0/id"),
                        ("GET", "https://cluster.example.org/id"), ("GET", "https://preparation.example.org/preparations"),
                        ("GET", "https://replication.example.org/replications")]:
        same((url, site.status_of(url, method), site.status_of(url, method, site.admin)), (url, 401, 200))
    # Kubo's command line asks for progress, which is a response that begins while the request is still being sent.
    files = [word for number in range(3) for word in ("-F", f"file=@source/video.mp4;filename={number}")]
    added = site.curl("--http1.1", "-H", "Expect:", *files, "https://kubo.example.org/api/v0/add?progress=true",
                      token=site.admin)
    check("Hash" in json.loads(added.splitlines()[-1]), f"the upload ended with {added[-300:]}")
    with site.balancer(API) as balancer:
        same(json.loads(site.curl(f"{balancer}/api/v1/collections/docs"))["name"], "docs")


def uses_the_dashboard(site: Site) -> None:
    site.run("node", ROOT / "tests/webui/team.mjs", API, site.folder.name, WEIR_SHOTS=os.environ.get("WEIR_SHOTS", site.folder))


def sees_a_failed_download(site: Site) -> None:
    """Providers fetch the pieces through the proxy. Then they go offline, and the offloaded files cannot be read."""
    write_tree(site.folder / "old", {f"old{number}": data_of(f"old{number}", 40_000) for number in range(3)})
    site.weir("sync", "old", "archive")
    site.weir("bucket", "close", "global", token=site.admin)
    entries = json.loads(site.curl(f"{API}/api/v1/collections/archive/entries"))["items"]
    for entry in entries:
        eventually(lambda id=entry["content"]: site.status_of(f"{API}/api/v1/contents/{id}/offload", "POST", site.ann) < 300,
                   "the file has its copies", interval=0.5)
    site.set_providers("offline=on")
    eventually(lambda: site.status_of(f"{API}/api/v1/collections/archive/data?path=old0", token=site.ann) >= 500,
               "the file is unreadable", interval=0.5)
    write_tree(site.folder / "old", {"new": data_of("new", MIB)})
    site.weir("sync", "old", "archive")
    for version in ("--http1.1", "--http2"):
        site.curl(version, "-o", "cut.tar", f"{API}/api/v1/archive?collection=archive", succeeds=None)
        check((site.folder / "cut.tar").stat().st_size > MIB // 2, "the download did not begin")
        site.run("tar", "-tf", "cut.tar", succeeds=False)
    site.set_providers("offline=off")


def rehearse(folder: pathlib.Path, proxy: Callable[[pathlib.Path], Proxy]) -> None:
    with site_behind(folder, proxy) as site:
        write_tree(site.folder / "source", FILES)
        for step in (sees_a_failed_download, syncs_and_restores, uses_s3, reaches_every_listener, uses_the_dashboard):
            step(site)


def the_team_works_through_nginx(folder: pathlib.Path) -> None:
    rehearse(folder, nginx)


def the_team_works_through_caddy(folder: pathlib.Path) -> None:
    rehearse(folder, caddy)


def a_bare_proxy_pass_is_safe_and_usable(folder: pathlib.Path) -> None:
    """The operator has forgotten `tls-in-front`, and nginx has its defaults: HTTP/1.0, its own Host, and bodies of 1 MiB."""
    with site_behind(folder, bare_nginx) as site:
        write_tree(site.folder / "source", FILES)
        same(site.status_of(f"{API}/api/v1/tokens"), 401)
        syncs_and_restores(site)


if __name__ == "__main__":
    python_with(BOTO3)
    install_browser_driver()
    enter_namespaces()
    run_tests([the_team_works_through_nginx, the_team_works_through_caddy, a_bare_proxy_pass_is_safe_and_usable])
