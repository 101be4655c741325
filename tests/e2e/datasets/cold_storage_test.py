#!/usr/bin/env python3
"""The piece lists of data sets, read and downloaded as the PoRep market's client and its providers do."""
import json
import pathlib
import random

from support.datasets.node import Node, fetch, running
from support.harness import check, run_tests, weir, write_tree
from support.node.faults import refused

FIELDS = {"pieceCid", "pieceType", "pieceSize", "fileSize", "preparationId", "attachmentId", "storagePath"}


def prepare(node: Node, name: str, *options: str) -> dict:
    write_tree(node.sources / name, {"secret.bin": b"plain text" + random.Random(name).randbytes(1_500_000)})
    return node.weir("prep", "start", "--name", name, "--path", node.sources / name, "--deal-size", "1MiB", "--watch", *options)[0]


def pieces_of(manifest: list) -> list[dict]:
    """Applies the rules of the market's client."""
    check(len(manifest) == 1, "a list has one source")
    pieces = manifest[0]["pieces"]
    check(all(piece.keys() >= FIELDS for piece in pieces), f"a field is missing: {pieces}")
    check([piece["pieceType"] for piece in pieces] == ["data"] * (len(pieces) - 1) + ["dag"] and len(pieces) > 1, "the types")
    check(len({(piece["preparationId"], piece["attachmentId"]) for piece in pieces}) == 1, "the ids differ")
    check(pieces[-1]["pieceSize"] >= 1 << 20, "the index has too small a piece")
    return pieces


def url_of(node: Node, piece: dict) -> str:
    return f"{node.process.addresses['pieces']}/piece/{piece['storagePath'].removesuffix('.car')}"


def download(node: Node, piece: dict, to: pathlib.Path) -> bytes:
    """In two ranges. The file must give the piece CID without further zeros."""
    status, headers, _ = fetch(url_of(node, piece), "HEAD")
    check(status == 200 and int(headers["Content-Length"]) == piece["fileSize"], f"HEAD gives {status}: {headers}")
    data = b"".join(fetch(url_of(node, piece), Range=f"bytes={span}")[2] for span in ("0-99999", "100000-"))
    (to / piece["storagePath"]).write_bytes(data)
    found = weir(None, "commp", to / piece["storagePath"])[0]
    check(piece["pieceCid"] in found.values() and len(data) == piece["fileSize"], f"{found} is not {piece}")
    return data


def a_served_list_gives_its_pieces_to_anyone(folder: pathlib.Path) -> None:
    with running(folder, "--devnet") as node:
        for name, options in (("stored", ()), ("lean", ("--no-store",)), ("hidden", ("--no-store", "--encrypt"))):
            made = prepare(node, name, *options)
            manifest = node.weir("prep", "piece-list", name)[0]
            pieces = pieces_of(manifest)
            check(len(pieces) == made["generations"] + 1, "a CAR is missing")
            check(fetch(url_of(node, pieces[0]))[0] == 401, "printing the list has published its pieces")
            served = node.weir("prep", "piece-list", name, "--serve")[0]
            check(served["size"] == sum(piece["pieceSize"] for piece in pieces), "the size of a deal")
            check(json.loads(fetch(served["url"], Host="example.org")[2]) == manifest, "the served list differs")
            data = b"".join(download(node, piece, folder) for piece in pieces)
            check((b"plain text" in data or b"secret.bin" in data) == (name != "hidden"), f"the encryption of {name}")


def a_list_outlasts_a_rescan_until_it_is_withdrawn(folder: pathlib.Path) -> None:
    with running(folder) as node:
        prepare(node, "set")
        first = node.weir("prep", "piece-list", "set", "--serve")[0]
        node.weir("prep", "rescan", "set", "--watch")
        check(node.weir("prep", "piece-list", "set", "--serve")[0] == first, "an unchanged data set got another list")
        before = fetch(first["url"])[2]
        write_tree(node.sources / "set", {"later": b"not offered"})
        node.weir("prep", "rescan", "set", "--watch")
        check(node.start(), node.process.tail())
        base = node.process.addresses["pieces"]
        check(fetch(base + first["path"])[2] == before, "the list of a deal has changed")
        old, current = pieces_of(json.loads(before)), pieces_of(node.weir("prep", "piece-list", "set")[0])
        download(node, old[-1], folder)
        check([fetch(url_of(node, piece))[0] for piece in current if piece not in old] == [401, 401], "new pieces are served")

        second = node.weir("prep", "piece-list", "set", "--serve")[0]
        check(node.weir("prep", "status", "set")[0]["pieceLists"] == [first["path"], second["path"]], "the served lists")
        download(node, current[-2], folder)
        node.weir("prep", "piece-list", "set", "--withdraw")
        check((fetch(second["url"])[0], fetch(url_of(node, old[0]))[0]) == (404, 401), "after the withdrawal")
        node.weir("prep", "piece-list", "set", "--serve")
        node.weir("prep", "remove", "set")
        check((fetch(second["url"])[0], fetch(url_of(node, old[0]))[0]) == (404, 401), "after the removal")

        write_tree(node.sources / "small", {"a": b"a"})
        node.prepare("small")
        refused(node.api, "precondition", "prep", "piece-list", "small", words=("1 MiB",))


if __name__ == "__main__":
    run_tests([a_served_list_gives_its_pieces_to_anyone, a_list_outlasts_a_rescan_until_it_is_withdrawn])
