#!/usr/bin/env python3
"""Without a network, a vault's file is a copy: verdicts, offloads, reuse, pruning, several disks, and a change of mind."""
import contextlib
import pathlib
import random
import re
import shutil
from collections.abc import Iterator

from support.checks import same
from support.harness import check, run_tests, write_tree
from support.model.timeline import DAY
from support.node.faults import small_disk
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, computer, flip_byte, largest_piece, other_disk, recovered, tree_of, worries
from support.values import MIB
from support.warm.public_network import laptop_with_safe_file


def blob(seed: int, size: int) -> bytes:
    return random.Random(seed).randbytes(size)


def size_of(top: pathlib.Path) -> int:
    return sum(path.stat().st_size for path in top.rglob("*") if path.is_file())


def back_up_safely(home: Computer, source: pathlib.Path, files: dict[str, bytes]) -> None:
    write_tree(source, files)
    home.back_up(source, "--allow-deletions")
    same(home.run("status", NAME, "--wait")["verdict"], "safe")


def offload(home: Computer) -> None:
    home.run("offload", NAME)
    eventually(lambda: not any(each["local"] for each in home.get("/pieces")["items"]), "the deletion of the piece files")


@contextlib.contextmanager
def safe_home(folder: pathlib.Path) -> Iterator[tuple[Computer, pathlib.Path]]:
    with other_disk() as disk, computer(folder) as home:
        home.init("--vault", disk / "weir", "--keep-free", "none")
        home.start()
        back_up_safely(home, folder / "source", {"letter": b"Dear Bo", "film": blob(1, 2 * MIB)})
        yield home, disk / "weir"


def a_backup_is_safe_and_nothing_speaks_of_providers(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        for command in (["status"], ["status", NAME], ["doctor"], ["explain", f"{NAME}/film"], ["verify", NAME, folder / "source"]):
            done = home.call(*command)
            check(done.returncode == 0 and not re.search(r"provider|payment|deal|FIL\b", done.stdout), f"{done}")
        check(", in main." in home.call("status").stdout.splitlines()[0], "the headline lacks the vault")

        drawer = vault.rename(vault.with_name("drawer"))
        same(home.sync(expect=1)["state"], "absent")
        same(home.run("status", NAME)["verdict"], "safe")
        home.refuses("attached", "offload", NAME)
        home.refuses("It is not at", "verify", NAME, folder / "source")
        write_tree(folder / "source", {"new": b"new"})
        home.back_up(folder / "source")
        found = home.sync(expect=1)
        check(not found["upToDate"] and f"the newest run of {NAME}" in found["lacks"], f"{found}")

        home.run("vault", "add", "main", drawer)
        same((home.sync()["place"], home.run("status", NAME, "--wait")["verdict"]), (str(drawer), "safe"))


def an_offload_needs_intact_files_and_an_upload_two_vaults(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        write_tree(folder, {"upload": blob(2, 50_000)})
        home.run("add", folder / "upload")
        home.run("status", "upload", "--wait")
        home.refuses("two attached vaults", "offload", "upload")
        home.run("vault", "add", "spare", vault.with_name("spare"))
        home.sync("spare")
        home.run("offload", "upload")
        offload(home)
        same(home.download(), tree_of(folder / "source"))

        flip_byte(largest_piece(vault))
        same(home.run("vault", "check", "main")["damaged"], 1)
        home.run("vault", "rm", "spare")
        home.refuses("only copy", "vault", "rm", "main")
        same(home.download(), tree_of(folder / "source"))


def damage_lowers_the_run_and_the_next_one_heals_it(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        back_up_safely(home, folder / "source", {"video": blob(3, 3 * MIB)})
        offload(home)
        flip_byte(largest_piece(vault))
        found = home.run("vault", "check", expect=1)
        same((found["lostFiles"], found["upToDate"], home.named_run()), ([f"{NAME}/video"], False, 1))
        eventually(lambda: home.run("status", NAME)["verdict"] == "lost", "the loss")
        home.back_up(folder / "source")
        eventually(lambda: home.run("status", NAME)["verdict"] == "safe", "a new copy")
        same(home.download(), tree_of(folder / "source"))


def an_emptied_vault_is_not_absent(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        for path in vault.iterdir():
            shutil.rmtree(path) if path.is_dir() else path.unlink()
        found = home.sync(expect=1)
        check(found["state"] == "failing" and "emptied" in found["problem"]["message"] and not found["runs"], f"{found}")
        eventually(lambda: home.run("status", NAME)["verdict"] == "at-risk", "the risk")
        home.run("vault", "add", "main", vault)
        home.sync()
        same(home.run("status", NAME, "--wait")["verdict"], "safe")


def pruning_frees_a_forgotten_file_at_once(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        offload(home)
        (folder / "source/film").unlink()
        home.run("forget", f"{NAME}/film")
        back_up_safely(home, folder / "source", {})
        before = size_of(vault)
        check(home.run("vault", "prune", "main", "--dry-run")["deadSize"] > MIB, "the dry run finds nothing")
        same(size_of(vault), before)
        home.run("vault", "prune", "main")
        check(size_of(vault) < MIB / 2 and len(list((vault / "catalog").iterdir())) == 1, f"{sorted(tree_of(vault))}")
        home.node.kill()
        with recovered(folder, home.words, "--vault", vault) as (new, report):
            same((worries(report), new.download()), ([], {"letter": b"Dear Bo"}))


def two_disks_take_turns_with_offloaded_data(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        offload(home)
        first = vault.rename(vault.with_name("first"))
        home.sync(expect=1)
        home.run("vault", "add", "second", vault)
        check("only other vaults have" in home.sync("second", expect=1)["problem"]["message"], "the status does not say what is left")
        second = vault.rename(vault.with_name("second"))
        first.rename(vault)
        home.sync()
        vault.rename(first)
        second.rename(vault)
        home.sync("second")
        eventually(lambda: not any(each["local"] for each in home.get("/pieces")["items"]), "the end of the carrying")
        home.node.kill()
        with recovered(folder, home.words, "--vault", vault) as (new, _):
            same(new.download(), tree_of(folder / "source"))


def a_newer_vault_is_taken_over_on_request(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        home.run("vault", "add", "spare", spare := vault.with_name("spare"))
        home.sync("spare")
        old = spare.rename(vault.with_name("old"))
        back_up_safely(home, folder / "source", {"later": b"later"})
        home.node.kill()
        with recovered(folder, home.words, "--vault", old) as (new, _):
            new.run("resume")
            same(new.sync(expect=1)["state"], "read-only")
            same(new.run("vault", "sync", "main", "--wait", "--take-over")["state"], "ready")


def an_old_copy_of_a_vault_is_not_called_damaged(folder: pathlib.Path) -> None:
    with safe_home(folder) as (home, vault):
        home.sync()
        old = shutil.copytree(vault, vault.with_name("old"))
        back_up_safely(home, folder / "source", {"later": b"later"})
        home.run("vault", "add", "spare", spare := vault.with_name("spare"))
        home.sync("spare")
        same(worries(home.run("recover", "--dry-run", "--vault", old, "--vault", spare, typed=home.words)), [])


def a_source_and_a_file_that_are_larger_than_the_disk_survive_a_recovery(folder: pathlib.Path) -> None:
    """The home rehearsal without a network."""
    source = folder / "source"
    write_tree(source, {"film": blob(0, 70 * MIB)} | {f"photos/{number}": blob(number, 2 * MIB) for number in range(1, 41)})
    with small_disk(folder, 64) as disk, other_disk() as usb, computer(disk) as home:
        home.init("--vault", vault := usb / "weir", "--set", "max-piece=8MiB")
        home.start()
        back_up_safely(home, source, {})
        back_up_safely(home, source, {"photos/1": b"edited"})
        same(home.sync()["runs"][0]["run"], 2)
        home.node.kill()
        before = size_of(vault)
        with recovered(folder, home.words, "--vault", vault) as (new, report):
            same(worries(report), [])
            new.await_run(2)
            new.run("get", f"{NAME}@whole", "-o", restored := folder / "restored")
            check(tree_of(restored) == tree_of(source), "the restored files differ")
            new.run("resume")
            back_up_safely(new, restored, {})
            check(size_of(vault) < 1.02 * before, f"the vault grew from {before} to {size_of(vault)} bytes")


def a_run_that_lacked_room_is_not_up_to_date(folder: pathlib.Path) -> None:
    write_tree(folder / "source", {f"videos/{number}": blob(number, 3 * MIB) for number in range(12)})
    with small_disk(folder, 40) as disk, other_disk() as usb, computer(disk) as home:
        home.init("--vault", usb / "weir", "--keep-free", "none")
        home.start()
        home.start_backup(folder / "source")
        found = home.sync(expect=1)
        check(any("disk was full" in gap for gap in found["lacks"]), f"{found}")


def the_rent_ends_and_the_vault_keeps_the_history(folder: pathlib.Path) -> None:
    with other_disk() as disk, laptop_with_safe_file(folder) as laptop:
        laptop.run("offload", "docs")
        laptop.run("vault", "add", "usb", vault := disk / "weir")
        laptop.run("vault", "sync", "usb", "--wait")
        with recovered(folder, laptop.words, "--vault", shutil.copytree(vault, disk / "copy")) as (new, _):
            new.refuses("--abandon-providers", "resume")
            new.run("resume", "--abandon-providers")
            new.sync("usb")
            same(new.run("status", "docs", "--wait")["verdict"], "safe")

        laptop.run("warm", "end")
        laptop.until(lambda: laptop.get("/warm")["funds"] == "0", "the withdrawal", 40 * DAY, DAY)
        same((laptop.get("/deals?state=active")["items"], laptop.verdict()), ([], "safe"))
        laptop.run("vault", "sync", "usb", "--wait")
        laptop.stop()
        with recovered(folder, laptop.words, "--vault", vault) as (new, report):
            check(not report["readOnly"], f"{report}")
            same(new.download("docs@whole"), tree_of(laptop.home / "docs"))


if __name__ == "__main__":
    run_tests([a_backup_is_safe_and_nothing_speaks_of_providers, an_offload_needs_intact_files_and_an_upload_two_vaults,
               damage_lowers_the_run_and_the_next_one_heals_it, an_emptied_vault_is_not_absent, pruning_frees_a_forgotten_file_at_once,
               two_disks_take_turns_with_offloaded_data, a_newer_vault_is_taken_over_on_request,
               an_old_copy_of_a_vault_is_not_called_damaged, a_run_that_lacked_room_is_not_up_to_date,
               a_source_and_a_file_that_are_larger_than_the_disk_survive_a_recovery, the_rent_ends_and_the_vault_keeps_the_history])
