#!/usr/bin/env python3
"""The container image, read by skopeo and umoci, and run from its unpacked layers as its configuration says."""
import json
import os
import pathlib
import signal
import ssl
import subprocess

from packaged import ARCHITECTURE, in_root, newest, output_of
from support.harness import DEADLINE, check, run_tests, same_trees
from support.polling import eventually


class Container:
    def __init__(self, folder: pathlib.Path) -> None:
        image = f"{folder / 'layout'}:weir"
        folder.mkdir(exist_ok=True)
        output_of(["skopeo", "copy", f"oci-archive:{newest('.image.tar')}", f"oci:{image}"])
        output_of(["umoci", "unpack", "--image", image, folder / "bundle"])
        self.root = folder / "bundle/rootfs"
        self.config = json.loads(output_of(["skopeo", "inspect", "--config", f"oci:{image}"]))["config"]

    def command(self, *words: str) -> list[str]:
        return in_root(self.root, [*self.config["Entrypoint"], *(words or self.config["Cmd"])], self.config["User"], self.config["Env"])

    def with_node(self, *words: str) -> None:
        """Starts the default command, runs `words` beside it, and stops it as an engine does."""
        with subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as unshare:
            try:
                eventually(lambda: unshare.poll() is not None or (self.root / "data/weir/addresses.json").exists(), "the node")
                output_of(self.command(*words))
            finally:
                os.kill(int(output_of(["pgrep", "--parent", str(unshare.pid)])), signal.SIGTERM)
            check(unshare.wait(DEADLINE) == 0, "the node did not stop cleanly as process 1")


def the_file_is_also_a_docker_archive(folder: pathlib.Path) -> None:
    output_of(["skopeo", "copy", f"docker-archive:{newest('.image.tar')}", f"dir:{folder}"])
    check(json.loads(output_of(["skopeo", "inspect", f"dir:{folder}"]))["Architecture"] == ARCHITECTURE, "the architecture is wrong")


def the_demo_passes_as_an_ordinary_user(folder: pathlib.Path) -> None:
    container = Container(folder)
    check(container.config["User"] == "1000:1000" and list(container.config["Volumes"]) == ["/data"], f"{container.config}")
    check("byte for byte" in output_of(container.command("demo", "--once")), "the demo compared nothing")
    trusted = ssl.create_default_context(cafile=container.root / "etc/ssl/certs/ca-certificates.crt")
    check("ISRG Root X1" in str(trusted.get_ca_certs()), "the image lacks the public authorities")


def the_volume_carries_a_node_to_the_next_container(folder: pathlib.Path) -> None:
    first, second = Container(folder / "first"), Container(folder / "second")
    settings = ["api=0.0.0.0:0", "tls-in-front=true", "gateway=127.0.0.1:0", "pieces=127.0.0.1:0"]
    output_of(first.command("init", "--network", "devnet", "--yes", *(word for each in settings for word in ("--set", each))))
    first.with_node("add", "/opt/weir/share/man")
    (first.root / "data").replace(second.root / "data")
    second.with_node("get", "man", "-o", "/tmp/man")
    check(same_trees(first.root / "opt/weir/share/man", second.root / "tmp/man"), "the files came back changed")


def the_checksums_cover_the_archive_and_the_image(_folder: pathlib.Path) -> None:
    verified = output_of(["env", "--chdir", newest(".tar.gz").parent, "sha256sum", "--check", "--strict", "SHA256SUMS"])
    check(all(newest(suffix).name in verified for suffix in (".tar.gz", ".image.tar")), verified)


if __name__ == "__main__":
    run_tests([the_file_is_also_a_docker_archive, the_demo_passes_as_an_ordinary_user, the_volume_carries_a_node_to_the_next_container,
               the_checksums_cover_the_archive_and_the_image])
