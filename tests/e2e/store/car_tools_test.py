#!/usr/bin/env python3
"""The tools that need no node, on CARs with wrong headers, on damaged CARs, and on sources that are not plain files."""
import json
import os
import pathlib
import random
import subprocess

from support.harness import WEIR, check, run_tests, same_trees, weir, write_tree
from support.ipfs.car_samples import STRAY, SUB, TOP, TREE, A, B, Z, run, save
from support.ipfs.ipld import CBOR, DAG_CBOR, JSON, PLACEHOLDER, RAW, block, car, cbor_link, dag_pb, directory, frames, read_blocks, text

FILES = {"a.txt": A[1], "sub/b.txt": B[1], "z.txt": Z[1]}


def files_in(top):
    return {p.relative_to(top).as_posix(): p.read_bytes() for p in top.rglob("*") if p.is_file()}


def the_blocks_determine_the_root(folder):
    headers = {"none": [], "placeholder": [PLACEHOLDER], "absent": [STRAY[0]], "inner": [SUB[0]],
               "several": [SUB[0], TOP[0]], "twice": [TOP[0], TOP[0]]}
    for name, roots in headers.items():
        path = save(folder / f"{name}.car", car(roots, TREE[::-1]))
        _, err = run("car", "extract", path, "-o", folder / name)
        check(files_in(folder / name) == FILES, f"{name}: other files")
        check(("header" in err) == (TOP[0] not in roots), f"{name}: {err}")
        run("car", "extract", "/dev/stdin", "--all", "-o", folder / f"{name}-all", piped=path.read_bytes(),
            expect=int(name == "absent"))
        check(files_in(folder / f"{name}-all" / text(TOP[0])) == FILES, f"{name}: --all wrote other files")
        verified = weir(None, "car", "verify", path, expect=int(name == "absent"))[0]
        check(text(TOP[0]) in verified["roots"] and verified["headerRoots"] == list(map(text, roots)), verified)
        manifest = folder / f"{name}.jsonl"
        run("offline", "manifest", path, "-o", manifest)
        check(json.loads(manifest.read_text())["payloadCid"] == text(TOP[0]), manifest.read_text())
        run("offline", "verify", manifest)


def an_unclear_root_lists_the_candidates(folder):
    path = save(folder / "two.car", car([PLACEHOLDER], [*TREE, STRAY]))
    for command, expect in ((("car", "extract", path, "-o", folder / "out"), 2), (("offline", "manifest", path), 1)):
        _, err = run(*command, expect=expect)
        check(text(TOP[0]) in err and text(STRAY[0]) in err, err)
    run("car", "verify", path, expect=1)
    _, err = run("car", "extract", path, "--root", text(SUB[0]), "-o", folder / "sub")
    check(files_in(folder / "sub") == {"b.txt": B[1]} and "4 of 6 blocks" in err, err)
    run("car", "extract", path, "--root", text(block(RAW, b"other")[0]), "-o", folder / "out", expect=1)
    run("car", "extract", save(folder / "stub.car", car([TOP[0]], [A])), "-o", folder / "out", expect=2)
    check(not (folder / "out").exists(), "a failed command wrote something")
    _, err = run("car", "extract", save(folder / "stray.car", car([TOP[0]], [*TREE, STRAY])), "-o", folder / "out")
    check("1 of 6 blocks" in err and text(STRAY[0]) in err, err)


def a_car_without_blocks_is_no_success(folder):
    for roots in ([], [PLACEHOLDER], [TOP[0]]):
        path = save(folder / "empty.car", car(roots, []))
        for command in (("car", "extract", "-o", folder / "out"), ("car", "extract", "--all", "-o", folder / "all"),
                        ("car", "verify"), ("car", "ls"), ("offline", "manifest")):
            run(*command, path, expect=1)
    run("car", "create", "--inline", save(folder / "nothing", b""), "-o", folder / "nothing.car")
    run("car", "extract", folder / "nothing.car", "-o", folder / "back")
    check((folder / "back").read_bytes() == b"", "an inlined empty file is a real root")


def an_incomplete_set_of_pieces_fails(folder):
    source = {f"{i:02}": random.Random(i).randbytes(3000) for i in range(12)}
    write_tree(folder / "in", source)
    made = weir(None, "car", "create", folder / "in", "-o", folder / "set", "--piece-size", "16KiB")
    first, last = (pathlib.Path(made[i]["file"]) for i in (0, -1))
    run("car", "extract", first, "-o", folder / "leaf", expect=2)
    last.rename(folder / "last")
    run("car", "extract", folder / "set", "-o", folder / "leaf", expect=2)
    check("piece with the root" in run("offline", "manifest", folder / "set", expect=1)[1], "a manifest without a root")
    run("offline", "manifest", folder / "set", "--partial")
    (folder / "set" / "LAST.CAR").symlink_to(folder / "last")
    first.unlink()
    said = weir(None, "car", "extract", folder / "set", "-o", folder / "out", expect=1)[0]
    lost = [pathlib.Path(p).name for p in said["lostPaths"]]
    check(len(lost) == made[0]["blocks"], said)
    check(files_in(folder / "out") == {name: data for name, data in source.items() if name not in lost}, "other files")


def whole_files_are_salvaged(folder):
    good = car([TOP[0]], TREE)
    run("car", "index", save(folder / "good.car", good), "-o", folder / "v2.car")
    frame_a = good.index(frames([A]))

    def flipped(at):
        return good[:at] + bytes([good[at] ^ 0x55]) + good[at + 1:]
    cases = {"missing": (car([TOP[0]], [TOP, SUB, B, Z]), ["a.txt"]),
             "folder": (car([TOP[0]], [TOP, A, B, Z]), ["sub"]),
             "bytes": (flipped(frame_a + 100), ["a.txt"]), "cid": (flipped(frame_a + 10), ["a.txt"]),
             "length": (flipped(frame_a), []), "header": (flipped(3), []), "cut": (good[:-10], ["z.txt"]),
             "cut-v2": ((folder / "v2.car").read_bytes()[:len(good)], ["z.txt"])}
    for name, (data, lost) in cases.items():
        path, out = save(folder / f"{name}.car", data), folder / name
        out.mkdir()
        _, err = run("car", "extract", "-", "-o", out, piped=data, expect=1)
        check(files_in(out) == {p: d for p, d in FILES.items() if p.split("/")[0] not in lost}, f"{name}: {err}")
        named = [line.split()[1] for line in err.splitlines() if line.startswith("lost ")]
        check(named == [str(out / p) for p in lost], f"{name}: {err}")
        check(weir(None, "car", "verify", path, expect=1)[0]["blocks"] == 5 - len(lost), name)


def a_lost_shard_loses_only_its_own_names(folder):
    write_tree(folder / "in", {f"f{i}": b"%d" % i for i in range(40)})
    run("car", "create", folder / "in", "--max-directory-links", "4", "--max-hamt-fanout", "8", "-o", folder / "x.car")
    blocks = read_blocks((folder / "x.car").read_bytes())
    shard = next(b for b in blocks[1:] if b[0][1] != RAW)
    save(folder / "x.car", car([blocks[0][0]], [b for b in blocks if b != shard]))
    _, err = run("car", "extract", folder / "x.car", "-o", folder / "out", expect=1)
    check(28 <= len(files_in(folder / "out")) < 40 and f"lost {folder}/out/*" in err, err)


def a_bad_index_does_not_hide_the_blocks(folder):
    run("car", "index", save(folder / "v1.car", car([TOP[0]], TREE)), "-o", folder / "v2.car")
    good = (folder / "v2.car").read_bytes()
    index = int.from_bytes(good[43:51], "little")
    cases = {"cut": (good[:-3], 1), "overlap": (good[:43] + (60).to_bytes(8, "little") + good[51:], 1),
             "beyond": (good[:43] + (1 << 40).to_bytes(8, "little") + good[51:], 1),
             "format": (good[:index] + b"\x83\x08" + good[index + 2:], 0)}
    for name, (data, expect) in cases.items():
        path = save(folder / f"{name}.car", data)
        out, err = run("car", "verify", path, expect=expect)
        check("All 5 blocks match" in out and "index" in err, f"{name}: {out}{err}")
        run("car", "extract", path, "-o", folder / name)
        run("car", "index", path, "-o", folder / "again.car", "--force")
        check((folder / "again.car").read_bytes() == good, f"{name}: another index")


def a_manifest_has_the_piece_cid_of_a_version_2_payload(folder):
    run("car", "index", save(folder / "v1.car", car([TOP[0]], TREE)), "-o", folder / "v2.car")
    _, err = run("offline", "manifest", folder / "v2.car", "-o", folder / "m.jsonl")
    entry = json.loads((folder / "m.jsonl").read_text())
    check(entry["pieceCid"] == weir(None, "commp", folder / "v1.car")[0]["pieceCid"] and "version 2" in err, entry)
    run("offline", "verify", folder / "m.jsonl")
    run("offline", "manifest", folder / "v1.car", "-o", folder / "v1.car", "--force", expect=2)


def a_piece_without_its_index_gives_all_contents(folder):
    note = block(JSON, b'{"a":1}')
    linked = block(DAG_CBOR, b"\x82" + cbor_link(note[0]) + cbor_link(block(CBOR, b"\x01")[0]))
    data = car([linked[0]], [linked, note, block(CBOR, b"\x01")])
    run("car", "verify", save(folder / "linked.car", data))
    run("car", "extract", folder / "linked.car", "-o", folder / "none", expect=1)
    piece = folder / "x.piece"
    run("piece", "aggregate", save(folder / "tree.car", car([TOP[0]], TREE)), folder / "linked.car", "-o", piece)
    save(piece, piece.read_bytes()[:-100])
    run("car", "extract", piece, "--all", "-o", folder / "out", expect=1)
    check(files_in(folder / "out" / text(TOP[0])) == FILES, "other files")
    check((folder / "out" / f"{text(linked[0])}.car").read_bytes() == data, "another CAR")


def the_named_path_gives_its_data(folder):
    write_tree(folder / "in", FILES)
    (folder / "link").symlink_to("in")
    (folder / "dangling").symlink_to("nowhere")

    def cid(path, piped=b""):
        return run("cid", path, piped=piped)[0].split()[0]
    check(cid(folder / "link") == cid(folder / "in"), "a link is not followed")
    check("symbolic link" in run("car", "create", folder / "link", "-o", f"{folder}/set/")[1], "no note")
    run("car", "extract", folder / "set", "-o", folder / "out")
    check(same_trees(folder / "in", folder / "out"), "other files")
    run("cid", folder / "dangling", expect=1)
    run("cid", os.devnull, expect=1)
    os.mkfifo(folder / "fifo")
    check("No program writes" in run("cid", folder / "fifo", expect=1)[1], "a pipe without a writer")
    check(cid("/dev/stdin") == text(block(RAW, b"")[0]), "a pipe whose writer has finished")
    check(run("car", "create", "/dev/stdin", "-o", folder / "p.car", piped=A[1])[0].startswith(text(A[0])), "a pipe")
    run("car", "create", "/dev/stdin", "-o", f"{folder}/pieces/", piped=A[1], expect=2)
    for unsized in map(pathlib.Path, ("/proc/sys/kernel/ostype", "/sys/devices/system/cpu/possible")):
        if unsized.exists():
            check(cid(unsized) == text(block(RAW, unsized.read_bytes())[0]), f"{unsized} is not read to its end")
            check("real size" in run("piece", "aggregate", unsized, "-o", folder / "x.piece", expect=1)[1], unsized)


def the_output_is_not_packed(folder):
    write_tree(folder / "in", FILES)
    expected = weir(None, "cid", folder / "in")[0]["cid"]
    inside = folder / "in" / "sub" / "out.car"
    for _ in range(2):
        out, err = run("car", "create", folder / "in", "-o", inside, "--force")
        check(out.startswith(expected), out)
    check("left out" in err, err)
    with inside.open("wb") as redirected:
        subprocess.run([WEIR, "car", "create", folder / "in", "-o", "-"], stdout=redirected, stderr=subprocess.DEVNULL,
                       check=True)
    check(weir(None, "car", "verify", inside)[0]["roots"] == [expected], "standard output was packed")


def a_path_may_be_longer_than_path_max(folder):
    blocks = [A]
    for _ in range(30):
        blocks.append(directory({b"n" * 200: blocks[-1]}))
    run("car", "extract", save(folder / "deep.car", car([blocks[-1][0]], blocks)), "-o", folder / "out")
    found = subprocess.check_output(["find", folder / "out", "-type", "f", "-printf", "%d %s"], text=True)
    check(found == f"30 {len(A[1])}", f"depth and size of the files: {found}")


def an_unknown_field_with_a_reserved_number_is_ignored(folder):
    file = dag_pb({}, b"\x08\x02\x12\x03abc\x18\x03\xc0\xa3\x09\x01")  # field 19000
    run("car", "extract", save(folder / "x.car", car([file[0]], [file])), "-o", folder / "out")
    check((folder / "out").read_bytes() == b"abc", "other bytes")


def an_entry_that_would_lose_bytes_is_reported(folder):
    bad = {b"no-sizes": dag_pb({b"": A}, b"\x08\x02"), b"zero": dag_pb({b"": A}, b"\x08\x02\x18\x00\x20\x03"),
           b"inline": dag_pb({}, b"\x08\x02\x12\x03abc\x18\x00"), b"link": dag_pb({}, b"\x08\x04\x12\x03a\0b")}
    empty = dag_pb({}, b"\x08\x02\x18\x00")
    top = directory({b"empty": empty, **bad})
    archive = save(folder / "x.car", car([top[0]], [top, empty, A, *bad.values()]))
    _, err = run("car", "extract", archive, "-o", folder / "out", expect=1)
    check("Lost paths: 4" in err and [path.name for path in (folder / "out").iterdir()] == ["empty"], err)


if __name__ == "__main__":
    run_tests([an_entry_that_would_lose_bytes_is_reported,
               an_unknown_field_with_a_reserved_number_is_ignored,
               the_blocks_determine_the_root, an_unclear_root_lists_the_candidates, a_car_without_blocks_is_no_success,
               an_incomplete_set_of_pieces_fails, whole_files_are_salvaged, a_lost_shard_loses_only_its_own_names,
               a_bad_index_does_not_hide_the_blocks, a_manifest_has_the_piece_cid_of_a_version_2_payload,
               a_piece_without_its_index_gives_all_contents, the_named_path_gives_its_data, the_output_is_not_packed,
               a_path_may_be_longer_than_path_max])
