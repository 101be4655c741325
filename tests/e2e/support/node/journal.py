"""Lets a node's journal age, so that its next start compacts it."""
import json
import subprocess
import urllib.error

from support.harness import ROOT


def shifted_clock(folder, seconds):
    """The environment of a process whose wall clock is off by what the file `offset` says."""
    (folder / "offset").write_text(str(seconds))
    source = ROOT / "tests/e2e/shim.c"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "shim.so", source, "-ldl"], check=True)
    return {"LD_PRELOAD": str(folder / "shim.so"), "SHIM_CLOCK": str(folder / "offset")}


def is_compacted(api):
    try:
        api.get("/api/v1/contents", at=1)
    except urllib.error.HTTPError as refusal:
        return json.loads(refusal.read())["code"] == "compacted"
    return False
