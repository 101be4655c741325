#!/usr/bin/env python3
"""`GET /archive`: folders and selections of contents, collections and data sets as tar archives."""
import http.client
import io
import pathlib
import random
import tarfile
import urllib.parse

from support.checks import problem_of
from support.harness import Api, Failure, check, devnet_node, run_tests, weir, write_tree

LARGE = random.Random(1).randbytes(1_300_000)  # more than two parts of the response


def archive(api: Api, headers: dict[str, str] | None = None, **query: object) -> tarfile.TarFile:
    data = api.request("GET", "/api/v1/archive?" + urllib.parse.urlencode(query, doseq=True), headers=headers, raw=True)
    return tarfile.open(fileobj=io.BytesIO(data))


def files(tar: tarfile.TarFile) -> dict[str, bytes]:
    return {member.name: tar.extractfile(member).read() for member in tar if member.isfile()}


def put(api: Api, path: str, data: bytes, **query: object) -> dict:
    return api.request("PUT", "/api/v1/collections/photos/data?" + urllib.parse.urlencode({"path": path, "overwrite": 1, **query}), data)


def a_collection_keeps_its_modes_times_links_and_history(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        api.post("/api/v1/collections", {"name": "photos", "versions": True})
        check(files(archive(api, collection="photos")) == {}, "an empty collection has files")
        put(api, "2026/a.jpg", LARGE, mode=0o600, mtime="1700000000.250000000")
        put(api, "2026/empty/", b"", mode=0o700)
        put(api, "2026/link", b"a.jpg", symlink=1)
        put(api, "../outside//x", b"x")
        then = put(api, "notes.txt", b"good")["modified"]
        for number in range(210):  # more than one page
            put(api, f"many/{number}", b"")
        put(api, "notes.txt", b"damaged")

        tar = archive(api, collection="photos", path="2026")
        photo, link, empty = (tar.getmember(f"2026/{name}") for name in ("a.jpg", "link", "empty"))
        check(files(tar) == {"2026/a.jpg": LARGE}, f"{tar.getnames()}")
        check((photo.mode, photo.mtime, link.linkname) == (0o600, 1700000000.25, "a.jpg"), f"{photo.get_info()} {link.get_info()}")
        check(empty.isdir() and empty.mode == 0o700, f"{empty.get_info()}")
        everything = files(archive(api, collection="photos"))
        check(len(everything) == 213 and everything["photos/_/outside/_/x"] == b"x", f"{sorted(everything)[:9]}")
        check(files(archive(api, collection="photos", name=["notes.txt", "2026/"])) == {"notes.txt": b"damaged", "2026/a.jpg": LARGE},
              "the selection differs")
        check(files(archive(api, collection="photos", asOf=then))["photos/notes.txt"] == b"good", "the earlier version is missing")


def nothing_is_unpacked_through_a_link(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        api.post("/api/v1/collections", {"name": "photos"})
        for link in ("link", "link (2)", "."):
            put(api, link, b"../../outside", symlink=1)
        for path in ("link/deep/file", "_"):  # the archive calls the link "." that, too
            put(api, path, b"inside")
        put(api, "link/", b"", mode=0o777)
        for selection in ({}, {"name": ["link", "link/deep/file", ".", "_"]}):
            tar = archive(api, collection="photos", **selection)
            links = tuple(member.name + "/" for member in tar if member.issym())
            check(not any((member.name + "/").startswith(links) for member in tar if not member.issym()), tar.getnames())
            check(links and list(files(tar).values()) == [b"inside"] * 2, tar.getnames())


def contents_and_data_sets_come_in_one_archive(folder: pathlib.Path) -> None:
    plates = {"plates/large.fits": LARGE, "plates/empty": b"", **{f"logs/{number}": b"%d" % number for number in range(210)}}
    write_tree(folder / "survey", plates)
    (folder / "survey/latest").symlink_to("plates/large.fits")
    with devnet_node(folder, "--reference-root", folder / "survey") as (_, api, _):
        weir(api, "prep", "start", "--name", "survey", "--path", folder / "survey", "--deal-size", "1MiB")  # splits the large file
        weir(api, "prep", "status", "survey", "--watch")
        twins = [api.upload("thesis", {"a/one.txt": data, "two.txt": b"2"})["id"] for data in (b"first", LARGE)]
        tar = archive(api, dataset="survey", content=twins)
        expected = {"thesis/a/one.txt": b"first", "thesis/two.txt": b"2", "thesis (2)/a/one.txt": LARGE, "thesis (2)/two.txt": b"2"}
        check(files(tar) == {**expected, **{f"survey/{path}": data for path, data in plates.items()}}, f"{tar.getnames()[-9:]}")
        check(tar.getmember("survey/latest").linkname == "plates/large.fits", "the link differs")
        check(files(archive(api, dataset="survey", path="plates", name="large.fits")) == {"large.fits": LARGE}, "a file of a data set")
        check(files(archive(api, dataset="survey", path="plates")).keys() == {"plates/large.fits", "plates/empty"}, "a folder of one")
        check(files(archive(api, content=twins[0], name=["a", "two.txt"])) == {"a/one.txt": b"first", "two.txt": b"2"}, "a selection")

        stranger = {"Authorization": "Bearer " + api.post("/api/v1/tokens", {"name": "mallory"})["token"]}
        theirs = api.post("/api/v1/collections", {"name": "photos"})["id"]
        for query in ({"content": twins[0]}, {"dataset": "survey"}, {"collection": theirs}):
            check(problem_of(lambda q=query: archive(api, stranger, **q))["code"] == "not-found", f"another owner reads {query}")
        listed = api.request("GET", "/api/v1/collections?allOwners=1", headers=stranger)["items"]
        check(not listed, f"another owner lists {listed}")
        api.request("POST", "/api/v1/collections", {"name": "other"}, stranger)
        page = api.get("/api/v1/collections", allOwners=1, limit=1)
        listed = page["items"] + api.get("/api/v1/collections", allOwners=1, after=page["next"])["items"]
        check(sorted(each["owner"] for each in listed) == ["local", "mallory"], f"the operator lists {listed}")
        for code, query in [("invalid-argument", {}), ("invalid-argument", {"content": twins, "path": "a"}),
                            ("invalid-argument", {"dataset": "survey", "asOf": 1}), ("not-found", {"collection": "photos", "path": "x"}),
                            ("not-found", {"content": twins[1], "name": ["a", "missing"]})]:
            check(problem_of(lambda q=query: archive(api, **q))["code"] == code, f"{query} is not refused with {code}")


def an_unreadable_file_fails_the_download(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        api.post("/api/v1/collections", {"name": "photos"})
        put(api, "a", LARGE)
        doomed = random.Random(2).randbytes(700_000)
        put(api, "b", doomed)
        block = next(path for path in node.folder.rglob("*") if path.is_file() and doomed[:64] in path.read_bytes())
        block.write_bytes(block.read_bytes().replace(doomed[:64], bytes(64)))
        try:
            archive(api, collection="photos")
        except (http.client.IncompleteRead, ConnectionError):
            return
        raise Failure("the archive looked complete")


if __name__ == "__main__":
    run_tests([a_collection_keeps_its_modes_times_links_and_history, contents_and_data_sets_come_in_one_archive,
               an_unreadable_file_fails_the_download, nothing_is_unpacked_through_a_link])
