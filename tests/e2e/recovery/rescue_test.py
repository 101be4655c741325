#!/usr/bin/env python3
"""The name lists of encrypted pieces, read by docs/examples/rescue.py from what the providers serve."""
import hashlib
import json
import os
import pathlib
import re
import subprocess
import urllib.parse

from support.accounts.users import create
from support.cluster.fixture import Cluster
from support.contents.encryption import (OTHER_WORDS, add, await_active, decrypt_with_age, download, export_identities, piece_of,
                                         replace_seed, secret, store)
from support.harness import ROOT, Api, check, devnet_node, run_tests, weir, write_tree
from support.node.faults import small_disk
from support.node.journal import is_compacted, shifted_clock
from support.polling import eventually
from support.recovery.rescue import download_pieces, rescue
from support.recovery.steps import seed_words
from support.warm.site import WARM, Site


def store_new(api: Api) -> None:
    store(api, *(content for content in api.everything("/api/v1/contents") if content["state"] not in ("active", "removed")))


def below(prefix: str, files: dict[str, bytes]) -> dict[str, bytes]:
    return {f"{prefix}/{path}": data for path, data in files.items()}


def check_files(found: dict[str, bytes], expected: dict[str, bytes]) -> None:
    check(found == expected, f"these differ: {sorted({path for path, _ in found.items() ^ expected.items()})[:20]}")


def put(api: Api, path: str, data: bytes, **query: object) -> None:
    api.request("PUT", "/api/v1/collections/files/data?" + urllib.parse.urlencode({"path": path, **query}), data)


def versions_and_a_split_file_come_back_under_their_names(folder: pathlib.Path) -> None:
    source = folder / "photos"
    files = {"2026/film.mp4": secret("film", 3_300_000), "notes": secret("first"), 'é "x"\n': b"odd", "empty": b"", "twin": b"odd"}
    write_tree(source, {**files, "deleted": secret("deleted")})
    (source / "vacant").mkdir()
    (source / "link").symlink_to("notes")
    (source / "twin").chmod(0o750)
    os.utime(source / "twin", (1e9, 1e9))
    with devnet_node(folder, "--encrypt", "--catalog", "--max-piece", "2MiB") as (_, api, _):
        weir(api, "collection", "create", "photos", "--versions", "--copies", 1)
        weir(api, "sync", source, "photos")
        (source / "deleted").unlink()
        for text in (b"second", b"the third"):
            files["notes"] = text
            (source / "notes").write_bytes(text)
            weir(api, "sync", source, "photos", "--delete")
            store_new(api)
        words, pieces = seed_words(api), download_pieces(api, folder)
    found = rescue(folder, words)
    old = [(path.split("@")[0], found.pop(path)) for path in sorted(found) if path.startswith("local/versions/")]
    check_files(found, below("local/collections/photos", files))
    check(old == [("local/versions/photos/deleted", secret("deleted")), ("local/versions/photos/notes", secret("first")),
                  ("local/versions/photos/notes", b"second")], f"the old versions are {[path for path, _ in old]}")
    top = folder / "out/local/collections/photos"
    check(os.readlink(top / "link") == "notes" and (top / "vacant").is_dir(), "the link or the empty folder is missing")
    check(((top / "twin").stat().st_mode & 0o777, (top / "twin").stat().st_mtime) == (0o750, 1e9), "the attributes differ")

    pieces[-1].write_bytes(pieces[-1].read_bytes()[:500_000])
    found = rescue(folder, words, "film.mp4': A piece with some of its blocks is missing")
    check(found["local/collections/photos/notes"] == b"the third" and not any("film" in path for path in found), f"{list(found)}")
    check(not rescue(folder, OTHER_WORDS, "Are the words right"), "other words gave files")


def present_files_go_first_on_a_small_disk(folder: pathlib.Path) -> None:
    """Each version of the mailbox has the blocks of the one before, so the versions are far larger than the pieces."""
    files = {"a-mailbox": secret("mailbox", 3 << 20), "z-photo": secret("photo", 1 << 20)}
    with devnet_node(folder, "--encrypt") as (_, api, _):
        weir(api, "collection", "create", "files", "--versions", "--copies", 1)
        put(api, "z-photo", files["z-photo"])
        for _ in range(8):
            files["a-mailbox"] += b"a message"
            put(api, "a-mailbox", files["a-mailbox"], overwrite="true")
        store_new(api)
        words, pieces = seed_words(api), download_pieces(api, folder)
        plain = api.request("GET", f"/api/v1/contents/{add(api, 'plain')['id']}/car", raw=True)
    room = sum(piece.stat().st_size for piece in pieces) + (12 << 20)  # with the present files, and two versions
    with small_disk(folder, room >> 20) as disk:
        (disk / "pieces").symlink_to(folder / "pieces")
        found = rescue(disk, words, "left out for lack of room")
    old = [found.pop(path) for path in sorted(found) if path.startswith("local/versions/")]
    check_files(found, below("local/collections/files", files))
    check(0 < len(old) < 7 and old[-1] + b"a message" == files["a-mailbox"], f"{len(old)} old versions, or not the newest")

    (folder / "pieces/plain").write_bytes(plain)
    rescue(folder, words, "It is not encrypted")


def add_with_room(api: Api, name: str) -> dict:
    """Its piece of 128 KiB is nearly half empty."""
    return add(api, name, secret(name, 70_000))


def duplicates_renames_and_folder_modes_come_back(folder: pathlib.Path) -> None:
    source, files = folder / "home", {"a/__init__.py": b"", "a/photo": secret("photo"), "draft": secret("draft")}
    write_tree(source, files)
    with devnet_node(folder, "--encrypt") as (_, api, _):
        weir(api, "collection", "create", "house", "--copies", 1)
        weir(api, "sync", source, "house")
        store(api, letter := add(api, "letter"), note := add(api, "note"))
        store_new(api)
        # This bucket has only duplicates, so it gets no piece and no list.
        files |= {"private/__init__.py": b"", "private/photo": secret("photo")}
        write_tree(source, files)
        (source / "private").chmod(0o700)
        weir(api, "sync", source, "house")
        store_new(api)
        api.post("/api/v1/collections/house/move", {"from": "draft", "to": "final"})
        api.request("PATCH", "/api/v1/collections/house", {"name": "home"})
        api.request("PATCH", f"/api/v1/contents/{note['id']}", {"name": "renamed"})
        files["final"] = files.pop("draft")
        twin = add(api, "same letter", secret("letter"))
        store(api, twin, carrier := add_with_room(api, "new"))
        expected = below("local/collections/home", files) | below("local/contents", {
            letter["name"]: secret("letter"), "same letter": secret("letter"), "renamed": secret("note")})
        words = seed_words(api)
        download_pieces(api, folder)
        check_files(rescue(folder, words), expected | {"local/contents/new": secret("new", 70_000)})
        check((folder / "out/local/collections/home/private").stat().st_mode & 0o777 == 0o700, "a private folder is open to all")

        # A list carries a name once, and again when the piece that carried it is retired.
        def carried_by(content: dict) -> bytes:
            store(api, content)
            plain = decrypt_with_age(folder, download(api, piece_of(api, content)), export_identities(api)).read_bytes()
            return b"".join(re.findall(rb'^{"carried":.*', plain, re.M))

        check(b"final" not in carried_by(add_with_room(api, "second")), "a rename was carried twice")
        retired = piece_of(api, carrier)["cid"]
        api.request("DELETE", f"/api/v1/contents/{carrier['id']}")
        eventually(lambda: api.get(f"/api/v1/pieces/{retired}")["state"] == "retired", "the retired piece")
        check(b"final" in carried_by(add_with_room(api, "third")), "the rename went with the retired piece")


def a_rename_that_the_journal_has_lost_comes_back(folder: pathlib.Path) -> None:
    clock = shifted_clock(folder, 0)
    with devnet_node(folder, "--encrypt", **clock) as (_, api, _):
        weir(api, "collection", "create", "files", "--copies", 1)
        put(api, "before", b"text")
        store_new(api)
        api.post("/api/v1/collections/files/move", {"from": "before", "to": "after"})
        (folder / "offset").write_text("7200")
        weir(api, "collection", "create", "later")
    with devnet_node(folder, "--journal", "1h", **clock) as (_, api, _):
        eventually(lambda: is_compacted(api), "the compaction")
        store(api, add_with_room(api, "new"))
        download_pieces(api, folder)
        words = seed_words(api)
    check_files(rescue(folder, words), {"local/collections/files/after": b"text", "local/contents/new": secret("new", 70_000)})


def folders_and_other_owners_come_back(folder: pathlib.Path) -> None:
    tree = {f"sharded/{number:0>240}": b"%d" % number for number in range(1100)} | {"large": secret("large", 600_000)}
    write_tree(folder / "tree", tree)
    with devnet_node(folder, "--encrypt") as (_, api, _):
        weir(api, "add", folder / "tree", "--copies", 1, "--profile", "unixfs-v0-2015")
        add(create(api, "alice"), "letter")
        store_new(api)
        words = seed_words(api).upper().split()
        download_pieces(api, folder)
    in_columns = "".join(f"{row + 1}. {words[row]}\t{row + 13}. {words[row + 12]}\r\n" for row in range(12))
    check_files(rescue(folder, in_columns), {**below("local/contents/tree", tree), "alice/contents/letter": secret("letter")})


def no_name_leads_out_of_the_folder_or_replaces_a_file(folder: pathlib.Path) -> None:
    (outside := folder / "outside").mkdir()
    paths = ["../../../../outside/up", f"{outside}/absolute", "link/through", "a", "a/b", "a//b", "a/_/b", ".", "x" * 300, "x" * 301]
    with devnet_node(folder, "--encrypt") as (_, api, _):
        weir(api, "collection", "create", "files", "--copies", 1)
        put(api, "link", bytes(outside), symlink=1)
        for path in paths:
            put(api, path, path.encode())
        for data in (b"one", b"two"):
            add(api, "same", data)
        store_new(api)
        words = seed_words(api)
        download_pieces(api, folder)
    found = rescue(folder, words)
    check(sorted(found.values()) == sorted([*map(str.encode, paths), b"one", b"two"]), f"{list(found)}")
    check(not any(outside.iterdir()), "a file was written outside the output folder")


def names_take_room_and_files_lie_in_path_order(folder: pathlib.Path) -> None:
    files = {f"{number:03}": b"file %03d" % number for number in range(150)} | {f"empty/{number}": b"" for number in range(150)}
    write_tree(folder / "files", files)
    with devnet_node(folder, "--encrypt", "--max-piece", "64KiB") as (_, api, _):
        weir(api, "collection", "create", "files", "--copies", 1)
        weir(api, "sync", folder / "files", "files")
        store_new(api)
        words, identity, pieces = seed_words(api), export_identities(api), download_pieces(api, folder)
    check_files(rescue(folder, words), below("local/collections/files", files))
    runs = [re.findall(rb"file (\d{3})", decrypt_with_age(folder, piece.read_bytes(), identity).read_bytes()) for piece in pieces]
    check([int(number) for run in sorted(runs) for number in run] == list(range(150)), f"the order is {runs}")


def a_content_with_too_many_names_is_packed_with_the_first(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt", "--max-piece", "16KiB") as (_, api, _):
        weir(api, "collection", "create", "files")
        content = add(api, "popular")
        for number in range(20):
            weir(api, "collection", "link", "files", content["id"], f"{number:0>1000}")
        store_new(api)
        plain = decrypt_with_age(folder, download_pieces(api, folder)[0].read_bytes(), export_identities(api)).read_bytes()
    listed = json.loads(re.search(rb'^{"content":.*', plain, re.M)[0])["content"]
    check(listed["allNames"] is False and 5 < plain.count(b'\n{"name":') < 20, f"{listed}")


def the_exported_identity_cannot_change_a_list(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt") as (_, api, _):
        check(replace_seed(api).returncode == 0, "the seed was not replaced")
        store(api, add(api, "honest"))
        identities, (piece,) = export_identities(api), download_pieces(api, folder)
    check(re.search(r"AGE-SECRET-KEY-1\w+", (ROOT / "docs/reference/archive-format.md").read_text())[0] in identities,
          "the manual's key differs")
    plain = decrypt_with_age(folder, piece.read_bytes(), identities).read_bytes()
    honest = re.search(rb'{"list":.*{"hmac":"\w+"}\n', plain, re.S)[0]
    for text, complaint, expected in ((honest, "", "local/contents/honest"),
                                      (honest.replace(b"honest", b"forged"), "no authentic name list", f".unnamed/{piece.name}.car")):
        changed = plain.replace(hashlib.sha256(honest).digest() + honest, hashlib.sha256(text).digest() + text)
        subprocess.run(["age", "-e", "-i", folder / "decrypted/identity.txt", "-o", folder / "changed.age"], input=changed, check=True)
        piece.unlink()
        weir(None, "car", "create", folder / "changed.age", "-o", piece)
        check(list(rescue(folder, OTHER_WORDS, complaint)) == [expected], f"{expected} is not the only file")


def a_warm_piece_has_a_list(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt", *WARM) as (_, api, _):
        site = Site(api)
        site.deposit()
        content = add(api, "warm")
        site.close_bucket(content)
        site.await_safe(content)
        download_pieces(api, folder)
        check_files(rescue(folder, seed_words(api)), {"local/contents/warm": secret("warm")})


def a_piece_that_a_cluster_encrypts_later_has_the_names_of_that_time(folder: pathlib.Path) -> None:
    with Cluster(folder, 2) as cluster:
        cluster.fund()
        api = cluster.followers()[0].api
        content = add(api, "was-plain")
        store(api, content)
        weir(api, "collection", "create", "files")
        weir(api, "collection", "link", "files", content["id"], "later")
        weir(api, "reencrypt", "was-plain", "--yes")
        await_active(api, [content])
        download_pieces(api, folder)
        check_files(rescue(folder, seed_words(api)), {"local/collections/files/later": secret("was-plain")})


if __name__ == "__main__":
    run_tests([versions_and_a_split_file_come_back_under_their_names, present_files_go_first_on_a_small_disk,
               duplicates_renames_and_folder_modes_come_back,
               a_rename_that_the_journal_has_lost_comes_back, folders_and_other_owners_come_back,
               no_name_leads_out_of_the_folder_or_replaces_a_file, names_take_room_and_files_lie_in_path_order,
               a_content_with_too_many_names_is_packed_with_the_first, the_exported_identity_cannot_change_a_list,
               a_warm_piece_has_a_list, a_piece_that_a_cluster_encrypts_later_has_the_names_of_that_time])
