#!/usr/bin/env python3
"""s3fs writes and reads `x-amz-meta-mode` in decimal, and `weir sync` and rclone in octal."""
import pathlib
import stat

from support.checks import same
from support.harness import run_tests, weir, write_tree
from support.node.s3 import node_with_bucket

MODE = "x-amz-meta-mode"


def its_modes_are_restored(folder: pathlib.Path) -> None:
    with node_with_bucket(folder) as (_, api, _, s3):
        def put(path: str, mode: object, body: bytes = b"", kind: str = "application/octet-stream") -> None:
            s3("PUT", f"/bucket/{path}", body, {MODE: str(mode), "x-amz-meta-uid": "0", "content-type": kind}).expect(200)

        modes = (0o400, 0o600, 0o640, 0o644, 0o700, 0o755)
        for mode in modes:
            put(f"decimal{mode:o}", stat.S_IFREG | mode)
            put(f"octal{mode:o}", f"{stat.S_IFREG | mode:o}")
            put(f"bare{mode:o}", f"{mode:o}")
        put("link", stat.S_IFLNK | 0o777, b"octal600")
        put("folder/", stat.S_IFDIR | 0o750, kind="application/x-directory")
        put("old-folder/", 0o711, kind="application/x-directory")
        put("pipe", stat.S_IFIFO | 0o644)
        out = folder / "out"
        weir(api, "get", "bucket", "-o", out)
        expected = {f"{form}{mode:o}": mode for form in ("decimal", "octal", "bare") for mode in modes}
        expected |= {"folder": 0o750, "old-folder": 0o711}
        same({name: stat.S_IMODE((out / name).stat().st_mode) for name in expected}, expected)
        same((str((out / "link").readlink()), api.get("/api/v1/collections/bucket/entry", path="pipe").get("mode")), ("octal600", None))


def it_reads_the_modes_of_a_synced_folder(folder: pathlib.Path) -> None:
    with node_with_bucket(folder) as (_, api, _, s3):
        source = folder / "source"
        write_tree(source, {"file": b"bytes"})
        (source / "empty").mkdir()
        (source / "empty").chmod(0o750)
        (source / "file").chmod(0o640)
        (source / "link").symlink_to("file")
        weir(api, "sync", source, "bucket")
        for path in ("file", "empty/", "link"):
            mode = (source / path).lstat().st_mode
            same([s3("HEAD", f"/bucket/{path}", headers={"user-agent": agent}).headers[MODE] for agent in ("s3fs/1.90", "rclone/v1.60")],
                 [str(mode), f"{mode:o}"])


if __name__ == "__main__":
    run_tests([its_modes_are_restored, it_reads_the_modes_of_a_synced_folder])
