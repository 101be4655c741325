"""The rows of conditions_test.py that concern a vault."""
import pathlib
import shutil

from support.node.condition_table import Row, Steps, row_decorator
from support.node.signals import Rig

VAULT_ROWS: list[Row] = []
row = row_decorator(VAULT_ROWS)


def start_with_vault(rig: Rig, *options: str) -> pathlib.Path:
    rig.start("--encrypt")
    rig.api.post("/api/v1/wallets", {"name": "default"})
    rig.weir("vault", "add", "usb", place := rig.folder / "usb", *options)
    rig.weir("vault", "sync", "usb", "--wait")
    return place


@row("vault-absent", "warning", chain=False)
def a_vault_stays_in_the_drawer(rig: Rig) -> Steps:
    place = start_with_vault(rig, "--expect-every", "1s")
    drawer = place.rename(rig.folder / "drawer")
    rig.weir("vault", "sync", "usb", "--wait", expect=1)
    yield
    drawer.rename(place)
    rig.weir("vault", "sync", "usb", "--wait")


@row("vault-failing", "warning", chain=False)
def a_file_has_taken_the_place_of_a_vaults_folder(rig: Rig) -> Steps:
    place = start_with_vault(rig)
    shutil.rmtree(place / "pieces")
    (place / "pieces").touch()
    rig.weir("vault", "sync", "usb", "--wait", expect=1)
    yield
    (place / "pieces").unlink()
    rig.weir("vault", "sync", "usb", "--wait")


@row("vault-read-only", "warning", chain=False)
def another_node_has_written_to_a_vault(rig: Rig) -> Steps:
    (start_with_vault(rig) / "catalog/00000099.base.another-lineage.1.1.age").touch()
    rig.weir("vault", "sync", "usb", "--wait", expect=1)
    yield
    rig.weir("vault", "rm", "usb")
