#!/usr/bin/env python3
"""A node takes any IPLD DAG from any CAR, and gives all of it back, also from a provider."""
import json
import os
import pathlib
import struct
import urllib.request

from support.harness import check, devnet_node, run_tests, weir
from support.ipfs.car_samples import STRAY, SUB, TOP, TREE, A, B, run, save
from support.ipfs.ipld import (CBOR, DAG_CBOR, DAG_JSON, DAG_PB, JSON, PLACEHOLDER, RAW, block, car, cbor_link, dag_pb, directory, field,
                               inlined, text)


def json_link(target):
    return b'{"/":"' + text(target[0]).encode() + b'"}'


def sample_dags():
    """Each DAG's blocks in the order of `ipfs dag export`."""
    plain_json, plain_cbor = block(JSON, b'{"/":"no link","n":[1,2]}'), block(CBOR, b"\xa1\x61a\xf9\x3e\x00")
    unsorted = block(DAG_CBOR, b"\xa2\x61z" + cbor_link(B[0]) + b"\x61a" + cbor_link(A[0]))
    opaque = dag_pb({b"child": plain_json}, b"\xff not UnixFS")
    file_v1 = block(DAG_PB, field(1, b"\x08\x02" + field(2, b"hello") + b"\x18\x05"))
    file_v0 = (file_v1[0][2:], file_v1[1])
    inline = inlined(DAG_CBOR, b"\x81" + cbor_link(A[0]))
    log = [block(DAG_CBOR, b"\x80")]
    for _ in range(1100):
        log.append(block(DAG_CBOR, b"\x81" + cbor_link(log[-1][0])))
    return {"json": [plain_json], "cbor": [plain_cbor], "dag-cbor": [unsorted, B, A], "dag-pb": [opaque, plain_json],
            "dag-json": [block(DAG_JSON, b'{"z":' + json_link(SUB) + b',"a":' + json_link(A) + b"}"), SUB, B, A],
            "mixed": [directory({b"data": unsorted, b"pb": opaque}), unsorted, B, A, opaque, plain_json],
            "versions": [directory({b"v0": file_v0, b"v1": file_v1}), file_v0, file_v1],
            "inline": [inline, A], "log": log[::-1]}


def any_dag_returns_from_a_provider(folder):
    dags = sample_dags()
    roots = {name: text(blocks[0][0]) for name, blocks in dags.items()}
    with devnet_node(folder) as (_, api, _watch):
        def exports_match(*options):
            for name in dags:
                weir(api, "dag", "export", roots[name], "-o", folder / "out.car", "--force", *options)
                check((folder / "out.car").read_bytes() == (folder / f"{name}.car").read_bytes(), f"{name} {options}")
        weir(api, "bucket", "create", "all", "--count", str(len(dags) + 1))
        for name, blocks in dags.items():
            path = save(folder / f"{name}.car", car([blocks[0][0]], blocks))
            check(weir(api, "dag", "import", path, "--bucket", "all", "--copies", "2")[0]["cid"] == roots[name], name)
            weir(api, "pin", "add", roots[name])
            weir(api, "pin", "rm", roots[name])
        exports_match()
        weir(api, "add", save(folder / "last", b"last"), "--bucket", "all", "--copies", "2", "--wait", "active")
        for content in weir(api, "ls"):
            weir(api, "offload", content["id"])
        exports_match("--from", "provider")
        for name, path, value in (("json", "", {"/": "no link", "n": [1, 2]}), ("cbor", "/a", 1.5),
                                  ("mixed", "/pb/child/n/1", 2)):
            check(weir(api, "dag", "get", roots[name] + path) == [value], f"{name}{path}")
        weir(api, "dag", "get", roots["json"] + "/n/2", expect=1)
        for name, path in (("dag-json", "/z/b.txt"), ("mixed", "/data/z")):
            check(weir(api, "get", roots[name] + path, "-o", "-", json_lines=False) == B[1].decode(), path)
        _, err = run("get", roots["mixed"], "-o", folder / "mixed", "--api", api.base)
        check((folder / "mixed" / "pb").read_bytes() == dags["dag-pb"][0][1] and "dag export" in err, err)
        for name in dags:
            weir(api, "restore", roots[name])
        exports_match("--from", "local")


def an_import_obeys_the_blocks_and_the_root_option(folder):
    with devnet_node(folder) as (_, api, _watch):
        def imported(data, *options, expect=0):
            return run("dag", "import", "-", *options, "--api", api.base, piped=data, expect=expect)
        for roots in ([], [PLACEHOLDER], [STRAY[0]], [SUB[0]]):
            out, err = imported(car(roots, TREE))
            check(out.startswith(text(TOP[0])) and "header" in err, out + err)
        out, err = imported(car([TOP[0]], TREE), "--root", text(SUB[0]))
        check(out.startswith(text(SUB[0])) and "3 of 5 blocks" in err, out + err)
        before = len(weir(api, "ls"))
        imported(car([TOP[0]], TREE), "--root", text(STRAY[0]), expect=1)
        imported(car([PLACEHOLDER], []), expect=1)
        _, err = imported(car([], [*TREE, STRAY]), expect=1)
        check(text(TOP[0]) in err and text(STRAY[0]) in err, err)
        check(len(weir(api, "ls")) == before, "a failed import made a content")
        upload = api.post("/api/v1/uploads", {"name": "by route"})["id"]
        request = urllib.request.Request(f"{api.base}/api/v1/uploads/{upload}/car?root={text(TOP[0])}",
                                         car([], [*TREE, STRAY]), method="PUT")
        with urllib.request.urlopen(request) as answer:
            said = json.load(answer)
        check(said["cid"] == text(TOP[0]) and said["unreachable"] == 1 and text(STRAY[0]) in said["warnings"][0], said)


def floats_are_written_as_kubo_writes_them(folder):
    expected = ["2.5e-8", "0.000001", "0.00012", "-0.5", "100000.0", "123456789012345680000.0", "1e+21",
                "1e-300", "0.0"]
    floats = block(DAG_CBOR, bytes([0x80 + len(expected)]) + b"".join(b"\xfb" + struct.pack(">d", float(number))
                                                                      for number in expected))
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "dag", "import", save(folder / "floats.car", car([floats[0]], [floats])))
        shown = weir(api, "dag", "get", text(floats[0]), json_lines=False)
        check(shown == f"[{','.join(expected)}]\n", shown)


def names_that_are_not_utf8_come_back(folder):
    inner = directory({b"\xe9t\xe9 %41": A, b"\xe8t\xe8 %41": B})
    empty = directory({})
    many = {b"\xe9%03d" % i: empty for i in range(501)}  # more than one page of a listing
    top = directory({b"caf\xe9": inner, **many})
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "dag", "import", save(folder / "x.car", car([top[0]], [top, inner, empty, A, B])))
        weir(api, "get", text(top[0]), "-o", folder / "out")
        check(set(os.listdir(os.fsencode(folder / "out"))) == {b"caf\xe9", *many}, "other names")
        check((folder / "out" / os.fsdecode(b"caf\xe9/\xe8t\xe8 %41")).read_bytes() == B[1], "other bytes")
        entry = api.get(f"/api/v1/contents/{text(top[0])}/files", limit=1)["entries"][0]
        check(entry["encodedName"] == "caf%E9", entry)
        check(weir(api, "dag", "get", text(top[0]))[0]["Links"][0]["Name"] == "caf\ufffd", "dag get")


def a_file_that_does_not_state_its_size_comes_back_whole(folder):
    leaf = block(RAW, b"abc")
    file = dag_pb({b"": leaf}, b"\x08\x02\x20\x03")
    top = directory({b"file": file})
    archive = save(folder / "x.car", car([top[0]], [top, file, leaf]))
    run("car", "extract", archive, "-o", folder / "extracted")
    with devnet_node(folder) as (_, api, _watch):
        weir(api, "dag", "import", archive)
        weir(api, "get", text(top[0]), "-o", folder / "out")
    for name in ("extracted", "out"):
        check((folder / name / "file").read_bytes() == b"abc", f"{name} has other bytes")


def add_takes_the_data_of_pipes_and_unsized_files(folder):
    with devnet_node(folder) as (_, api, _watch):
        check(run("add", "/dev/stdin", "--api", api.base, piped=A[1])[0].startswith(text(A[0])), "a pipe")
        version = pathlib.Path("/proc/version")
        check(weir(api, "add", version)[0]["cid"] == text(block(RAW, version.read_bytes())[0]), "a file of size 0")
        (folder / "links").mkdir()
        (folder / "links" / "link").symlink_to(os.fsdecode(b"caf\xe9"))
        _, err = run("add", folder / "links", "--api", api.base, expect=1)
        check("not UTF-8" in err, err)


if __name__ == "__main__":
    run_tests([any_dag_returns_from_a_provider, an_import_obeys_the_blocks_and_the_root_option,
               floats_are_written_as_kubo_writes_them, names_that_are_not_utf8_come_back,
               a_file_that_does_not_state_its_size_comes_back_whole, add_takes_the_data_of_pipes_and_unsized_files])
