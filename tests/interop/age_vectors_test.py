#!/usr/bin/env python3
"""The age decoder gives the published outcome for each X25519 test vector of C2SP/CCTV."""
import os
import pathlib
import shutil
import subprocess
import sys
import zlib

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "e2e"))
from support.harness import ROOT, Skipped, check, run_tests

PLACE = ROOT / "build/interop/cctv-age"
PROGRAM = os.environ.get("WEIR_STORAGE_TEST", ROOT / "build/release/storage_test")
EXPORT = """
import {writeFileSync} from "node:fs";
import * as vectors from "cctv-age";
for (const [name, data] of Object.entries(vectors)) writeFileSync(`${process.argv[1]}/${name}`, data);
"""
UNSUPPORTED = (b"armored: ", b"passphrase: ", b"identity: AGE-SECRET-KEY-PQ-")


def export_vectors(folder: pathlib.Path) -> None:
    if not shutil.which("npm"):
        raise Skipped("npm is not installed")
    if not (PLACE / "node_modules/cctv-age").exists():
        PLACE.mkdir(parents=True, exist_ok=True)
        done = subprocess.run(["npm", "install", "--prefix", PLACE, "--ignore-scripts", "--no-audit", "cctv-age@0.2.0"],
                              capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Skipped(f"the vectors cannot be installed: {done.stderr.strip()[-200:]}")
    subprocess.run(["node", "--input-type=module", "--eval", EXPORT, folder], cwd=PLACE, check=True)
    for path in list(folder.iterdir()):
        fields, _, file = path.read_bytes().partition(b"\n\n")
        if path.name.startswith(("scrypt", "hybrid")) or any(field in fields for field in UNSUPPORTED):
            path.unlink()
        elif b"compressed: zlib" in fields:
            path.write_bytes(fields + b"\n\n" + zlib.decompress(file))


def every_vector_has_its_published_outcome(folder: pathlib.Path) -> None:
    export_vectors(folder)
    done = subprocess.run([PROGRAM, "--gtest_filter=age_vectors.*"], env={**os.environ, "WEIR_AGE_VECTORS": str(folder)},
                          capture_output=True, text=True, check=False)
    check(done.returncode == 0 and "PASSED  ] 1 test" in done.stdout, done.stdout + done.stderr)


if __name__ == "__main__":
    run_tests([every_vector_has_its_published_outcome])
