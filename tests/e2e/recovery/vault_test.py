#!/usr/bin/env python3
"""Vaults on the node of `weir init --network none`: filling, recovering, and what can go wrong with a disk."""
import contextlib
import pathlib
import random
import shutil
import subprocess
import sys
from collections.abc import Iterator

from support.checks import same
from support.disks.exfat import real_exfat
from support.harness import DEADLINE, Skipped, check, run_tests, write_tree
from support.node.faults import small_disk
from support.node.set_up import FREE_PORTS, at_terminal, home_in, seed_word
from support.polling import eventually
from support.recovery.vaults import NAME, Computer, computer, digests_of, flip_byte, largest_piece, recovered, tree_of, worries

SECRET_NAME, SECRET_TEXT = "diary-of-ann.txt", b"a sentence that no vault may show"


def write_night(source: pathlib.Path, night: int, size: int = 300_000) -> None:
    write_tree(source, {f"night{night}/photo": random.Random(night).randbytes(size), "empty": b"",
                        SECRET_NAME: SECRET_TEXT + bytes([night])})


@contextlib.contextmanager
def backed_up(folder: pathlib.Path, vault: pathlib.Path, size: int = 300_000) -> Iterator[Computer]:
    """No command but the backup fills the vault."""
    with computer(folder) as home:
        home.init("--vault", vault)
        home.start()
        write_night(folder / "source", 1, size)
        home.await_run(home.back_up(folder / "source"))
        yield home


def next_night(home: Computer, folder: pathlib.Path, night: int, name: str = "main") -> None:
    write_night(folder / "source", night)
    home.await_run(home.back_up(folder / "source"), name)


def a_vault_and_the_words_bring_back_every_version(folder: pathlib.Path) -> None:
    source, vault = folder / "source", folder / "vault"
    with backed_up(folder, vault) as home:
        first = tree_of(source)
        next_night(home, folder, 2)
        shown = home.call("status").stdout
        check("main: up to date; has files as of" in shown and "seen " in shown and "not checked yet" in shown, shown)
        check("Warning" not in shown and "only on this machine" not in shown, shown)
        check("on the same disk" in home.call("status", NAME, "--wait").stdout, "a vault on the node's disk is called safe")
        eventually(lambda: home.run("status")["verdict"] == "unprotected", "the verdict")
        home.refuses("on another disk", "offload", NAME)
        before = digests_of(vault)
        same(worries(home.run("recover", "--dry-run", "--vault", vault, typed=home.words)), [])
        same(digests_of(vault), before)
    same(sorted(path.name for path in vault.iterdir()), ["README.txt", "catalog", "pieces", "rescue.py", "tmp", "vault.json"])
    secrets = (SECRET_NAME.encode(), SECRET_TEXT, b"night1", home.words.encode())
    for name, data in tree_of(vault).items():
        check(not any(secret in name.encode() + data for secret in secrets), name)
    with recovered(folder, home.words, "--vault", vault) as (new, report):
        check(not report["lost"] and not worries(report) and not report["readOnly"], f"{report}")
        same(new.download(), tree_of(source))
        same(new.download(f"{NAME}@previous"), first)
        check(not any((new.node.folder / "pieces").glob("*.plain")), "a read took room on the disk")
        same(new.run("status", NAME, "--wait", expect=1)["verdict"], "unprotected")
        same([name for name, each in new.conditions().items() if each["severity"] == "serious"], [])
        same(new.sync(expect=1)["state"], "read-only")
        same(digests_of(vault), before)
        new.run("resume")
        new.run("restore", NAME)
        next_night(new, folder, 3)
    with recovered(folder, home.words, "--vault", vault) as (third, report):
        same(worries(report), [])
        same(third.download(), tree_of(source))


def an_earlier_catalog_is_from_before_the_ransomware(folder: pathlib.Path) -> None:
    source, vault = folder / "source", folder / "vault"
    with backed_up(folder, vault) as home:
        good, then = tree_of(source), home.sync()["written"]
        write_tree(source, dict.fromkeys(good, b"pay"))
        home.await_run(home.back_up(source))
        home.refuses("no catalog that is as old", "recover", "--dry-run", "--vault", vault, "--at", "2020-01-01", typed=home.words)
    with recovered(folder, home.words, "--vault", vault, "--at", then) as (new, _):
        same(new.download(NAME), good)


def an_old_vault_hides_and_erases_nothing_in_a_newer_one(folder: pathlib.Path) -> None:
    source, place = folder / "source", folder / "disk"
    with backed_up(folder, place) as home:
        old = place.rename(folder / "old")
        place.mkdir()
        same(home.sync(expect=1)["state"], "absent")
        same((list(place.iterdir()), home.conditions()["vault-absent:main"]["severity"]), ([], "notice"))
        home.run("vault", "add", "other", place)
        next_night(home, folder, 2, "other")
        same(home.named_run(), 1)
    newest, before = tree_of(source), digests_of(place)
    with recovered(folder, home.words, "--vault", old) as (new, _):
        new.run("resume")
        new.run("vault", "add", "other", place)
        write_night(source, 3)
        new.await_run(new.back_up(source))
        same(new.sync("other", expect=1)["state"], "read-only")
        same(new.conditions()["vault-read-only:other"]["severity"], "warning")
    same(digests_of(place), before)
    with recovered(folder, home.words, "--vault", place) as (new, _):
        same(new.download(), newest)
    with recovered(folder, home.words, "--vault", place, "--vault", old) as (new, report):
        same([warning["code"] for warning in report["warnings"]].count("fork"), 1)
        same(new.download(), tree_of(source))


def a_copied_back_data_folder_does_not_overwrite_its_vault(folder: pathlib.Path) -> None:
    with backed_up(folder, folder / "vault") as home:
        home.node.stop()
        shutil.copytree(home.node.folder, folder / "copy", ignore=shutil.ignore_patterns("*.sock"))
        home.start()
        next_night(home, folder, 2)
        home.node.stop()
        before = digests_of(folder / "vault")
        shutil.rmtree(home.node.folder)
        (folder / "copy").rename(home.node.folder)
        home.start()
        for night in range(3, 6):  # its revisions pass those of the vault
            write_night(folder / "source", night)
            home.back_up(folder / "source")
            same(home.sync(expect=1)["state"], "read-only")
        same(digests_of(folder / "vault"), before)


def an_old_copy_of_a_vault_hides_nothing(folder: pathlib.Path) -> None:
    vault = folder / "vault"
    with backed_up(folder, vault) as home:
        home.sync()
        old = shutil.copytree(vault, folder / "old")
        next_night(home, folder, 2)
    with recovered(folder, home.words, "--vault", old, "--vault", vault) as (new, report):
        same(worries(report), [])
        same(new.download(), tree_of(folder / "source"))


def wrong_places_and_words_are_refused(folder: pathlib.Path) -> None:
    vault, full = folder / "vault", folder / "full"
    write_tree(full, {"mine": b"mine"})
    with backed_up(folder, vault) as home, computer(folder) as other:
        for text, name, place in (("other files", "a", full), ("does not exist", "a", folder / "no/disk"),
                                  ("must be a folder", "a", full / "mine"), ("inside another vault", "a", vault / "pieces/x"),
                                  ("inside the data folder", "a", home.node.folder / "vault"), ("This is the vault main", "a", vault),
                                  ("has this name", "main", folder / "new"), ("1 to 32 letters", "a/b", folder / "new"),
                                  ("[dataset_s3]", "a", "s3://bucket/prefix"), ("absolute path", "a", "ftp://host/folder")):
            home.refuses(text, "vault", "add", name, place)
        for command in ("sync", "check", "rm"):
            home.refuses("no vault with this name", "vault", command, "a")
        other.refuses("other files", "init", "--network", "none", "--yes", "--vault", full)
        other.init()
        other.start()
        before = digests_of(vault)
        other.refuses("other seed words", "vault", "add", "a", vault)
        other.refuses("do not open the vault", "recover", "--dry-run", "--vault", vault, typed=other.words)
        other.refuses("has no vault", "recover", "--dry-run", "--vault", full, typed=home.words)
        home.run("vault", "rm", "main")
        same((digests_of(vault), tree_of(full), home.get("/vaults")["items"]), (before, {"mine": b"mine"}, []))
        check(not (folder / "new").exists(), "a refused command made a folder")
        home.run("vault", "add", "again", vault)
        next_night(home, folder, 2, "again")
        check(all(digests_of(vault)[name] == digest for name, digest in before.items()), "a file was written again")


def damaged_files_are_named_and_written_again(folder: pathlib.Path) -> None:
    source, vault = folder / "source", folder / "vault"
    with backed_up(folder, vault, 900_000) as home:
        next_night(home, folder, 2)
        home.node.stop()
        [piece] = [each for each in digests_of(vault) if each.endswith(largest_piece(vault).name)]
        flip_byte(vault / piece)
        report = home.run("recover", "--dry-run", "--vault", vault, typed=home.words, expect=1)
        check(any(warning["code"] == "damaged-piece" and piece in warning["message"] for warning in report["warnings"]), f"{report}")
        with recovered(folder, home.words, "--vault", vault) as (new, _):
            new.refuses("vault main", "get", NAME, "-o", folder / "rest")
            same(tree_of(folder / "rest"), {name: data for name, data in tree_of(source).items() if name != "night1/photo"})
        newest = max((vault / "catalog").iterdir())
        flip_byte(newest)
        flip_byte(vault / "vault.json", 0.2)
        report = home.run("recover", "--dry-run", "--vault", vault, typed=home.words, expect=1)
        check(any(each["code"] == "damaged-catalog" and newest.name in each["message"] for each in report["warnings"]), f"{report}")
        home.start()
        found = home.run("vault", "check")
        check(found["damaged"] >= 1 and found["checked"] > 0 and found["state"] == "ready", f"{found}")
        for harm in (pathlib.Path.unlink, lambda path: path.write_bytes(path.read_bytes()[:1000])):
            harm(vault / piece)
            same(home.run("vault", "check", "main")["damaged"], 1)
        same(home.run("vault", "check")["damaged"], 0)
    with recovered(folder, home.words, "--vault", vault) as (new, report):
        same(worries(report), [])
        same(new.download(), tree_of(source))


def a_full_disk_warns_and_keeps_its_run(folder: pathlib.Path) -> None:
    source = folder / "source"
    with small_disk(folder, 4) as disk, backed_up(folder, disk / "vault") as home:
        first = tree_of(source)
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - 100_000))
        write_night(source, 2)
        home.back_up(source)
        found = home.sync(expect=1)
        same((found["state"], found["problem"]["code"], home.named_run()), ("failing", "disk-full", 1))
        same(home.conditions()["vault-failing:main"]["severity"], "warning")
        with recovered(folder, home.words, "--vault", disk / "vault") as (new, _):
            same(new.download(), first)
        (disk / "ballast").unlink()
        same(home.sync()["runs"][0]["run"], 2)


def plain_pieces_need_permission(folder: pathlib.Path) -> None:
    source = folder / "source"
    with computer(folder) as home:
        home.init("--set", "encrypt=false")
        home.start()
        write_night(source, 1)
        home.back_up(source)
        home.refuses("neither a vault nor a network", "status", NAME, "--wait")
        check("--allow-plain" in home.call("vault", "add", "closed", folder / "closed").stderr, "no warning")
        found = home.sync("closed")
        same((found["pieces"], found["leftOut"], found["runs"]), (0, 1, []))
        home.run("vault", "add", "open", folder / "open", "--allow-plain")
        same(home.sync("open")["runs"][0]["run"], 1)
    with recovered(folder, home.words, "--vault", folder / "open") as (new, _):
        same(new.download(), tree_of(source))


def a_backup_leaves_a_vault_out_and_rescue_reads_it(folder: pathlib.Path) -> None:
    if not shutil.which("age"):
        raise Skipped("age is not installed")
    write_tree(source := folder / "source", {"vault/@eaDir/index": b"", "vault/Thumbs.db": b""})
    with backed_up(folder, vault := source / "vault") as home:
        next_night(home, folder, 2)
        check("is a vault and is left out" in home.call("status", NAME).stdout, "no note")
    write_tree(vault / "pieces", dict.fromkeys((".DS_Store", "._piece", "@eaDir/piece@SynoEAStream", "Thumbs.db"), bytes(4096)))
    done = subprocess.run([sys.executable, "-I", "rescue.py", "pieces", folder / "out"], input=home.words, text=True, capture_output=True,
                          cwd=vault, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"{done}")
    shutil.rmtree(vault)
    same(tree_of(folder / f"out/local/collections/{NAME}"), tree_of(source))


def a_vault_on_real_exfat(folder: pathlib.Path) -> None:
    with real_exfat(folder):
        vault = folder / "disk/Weir"
        with backed_up(folder, vault) as home:
            next_night(home, folder, 2)
            flip_byte(largest_piece(vault))
            same(home.run("vault", "check")["damaged"], 1)
        with recovered(folder, home.words, "--vault", vault) as (new, report):
            same(worries(report), [])
            same(new.download(), tree_of(folder / "source"))


def init_offers_a_vault_without_a_network(folder: pathlib.Path) -> None:
    with computer(folder) as home:
        status, screen = at_terminal(["init", "--network", "none", *FREE_PORTS], home_in(home.home), str(folder / "no/disk"),
                                     str(folder / "vault"), seed_word, seed_word)
        check(status == 0 and "only a vault protects" in screen and "Is the disk mounted?" in screen, screen)
        home.start()
        same((home.vault()["place"], home.get("/data-reduction")["enabled"]), (str(folder / "vault"), True))


if __name__ == "__main__":
    run_tests([an_old_copy_of_a_vault_hides_nothing,
               a_vault_and_the_words_bring_back_every_version, an_earlier_catalog_is_from_before_the_ransomware,
               an_old_vault_hides_and_erases_nothing_in_a_newer_one, a_copied_back_data_folder_does_not_overwrite_its_vault,
               wrong_places_and_words_are_refused, damaged_files_are_named_and_written_again, a_full_disk_warns_and_keeps_its_run,
               plain_pieces_need_permission, a_backup_leaves_a_vault_out_and_rescue_reads_it, a_vault_on_real_exfat,
               init_offers_a_vault_without_a_network])
