#!/usr/bin/env python3
"""Warm storage together with the user's other choices: copies, versions, public contents and market deals."""
import concurrent.futures
import pathlib
import subprocess

from support.checks import problem_of
from support.contents.versions import Files
from support.harness import DEADLINE, WEIR, check, devnet_node, run_tests, weir, write_tree
from support.polling import eventually
from support.values import Json, data_of
from support.warm.site import DAY, WARM, Site, warm_site


def content_of(entry: Json) -> Json:
    return {"id": entry["content"], "name": entry["path"]}


def a_given_number_of_copies_holds(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _):
        site = Site(api)

        def copies_in_bucket(content: Json) -> int:
            eventually(lambda: site.content(content)["bucket"], "the bucket")
            check(site.content(content)["storage"] == "warm", f"{site.content(content)}")
            return site.content(content)["copies"]
        weir(api, "bucket", "create", "vault", "--storage", "warm")
        given = [site.add("usual"), site.add("six", copies=6), site.add("in-bucket", bucket="vault", copies=6)]
        check([copies_in_bucket(content) for content in given] == [2, 6, 6], "the copies of an upload differ")
        for name, settings in (("inheriting", {}), ("warm", {"storage": "warm"})):
            files = Files(api, name, copies=6, **settings)
            first = content_of(files.put("first", data_of(name)))
            check(copies_in_bucket(first) == 6, f"the collection {name} did not get its six copies")
            files.change(copies=0)
            eventually(lambda first=first: site.content(first)["copies"] == 2, "the default of warm storage")
            check(copies_in_bucket(content_of(files.put("second", data_of("second")))) == 2, "a new file has another default")


def an_old_version_keeps_its_copies_until_it_is_erased(folder: pathlib.Path) -> None:
    with warm_site(folder) as site:
        files = Files(site.api, versions=True, encryption="on")
        old = content_of(files.put("report", data_of("old")))
        site.await_safe(old)
        weir(site.api, "offload", old["id"])
        paid = set(site.rented())
        site.await_safe(content_of(files.put("report", data_of("new"))))
        files.delete("report")
        site.net.advance(DAY + 1)
        site.await_safe(site.add("later"))
        check(paid <= set(site.rented()) and len(site.rented()) == 6, f"the pieces are {site.rented()}")
        check(files.history("report") == [None, data_of("new"), data_of("old")], "the history differs")
        files.erase(files.versions(path="report", exact=1)[-1])
        site.until(lambda: len(site.rented()) == 4, "the removal of the old version's copies")
        check(not paid & set(site.rented()), "the copies of another version were removed")


def a_private_content_is_not_indexed(folder: pathlib.Path) -> None:
    write_tree(folder, {"file": data_of("file")})
    with warm_site(folder) as site:
        done = subprocess.run([WEIR, "add", folder / "file", "--ipfs-indexing", "--api", site.api.base], capture_output=True,
                              text=True, timeout=DEADLINE, check=False)
        check(done.returncode == 2 and "--public" in done.stderr, f"{done}")
        private = site.add("private", ipfsIndexing=True)
        fetch = {"cid": private["cid"], "content": {"name": "fetched", "ipfsIndexing": True}}
        check("Only a public content" in str(problem_of(lambda: site.api.post("/api/v1/fetches", fetch))), "the fetch was accepted")
        site.await_safe(private)
        check(not any("withIPFSIndexing" in found["metadata"] for found in site.net.sets()), "a private content was announced")


def the_same_bytes_get_both_kinds_of_copies(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        site = Site(api)
        site.deposit()
        added = []
        for name, kinds in (("one", ("market", "warm")), ("other", ("warm", "market"))):
            for kind in kinds:
                content = api.upload(name, {"": data_of(name, 300_000)}, storage=kind, copies=1)
                site.close_bucket(content)
                site.await_safe(content)
                check([copy["kind"] for copy in site.copies(content)] == [kind], f"{site.content(content)}")
                added.append(content)
        site.remove(added[0])
        site.remove(added[2])
        site.until(lambda: len(site.rented()) == 1, "the removal of one warm copy")
        for content in added[1::2]:
            check(site.read_from_provider(content) == data_of(content["name"], 300_000), "the content differs")


def the_first_readings_of_the_account_may_overlap(folder: pathlib.Path) -> None:
    """Each node has one first reading, and the requests overtake each other in about a quarter of them."""
    for number in range(12):
        (place := folder / str(number)).mkdir()
        with devnet_node(place) as (_, api, _), concurrent.futures.ThreadPoolExecutor(4) as pool:
            answers = [pool.submit(api.get, "/api/v1/warm", refresh="true") for _ in range(4)]
            check(len({answer.result()["ethAddress"] for answer in answers}) == 1, "the addresses differ")


if __name__ == "__main__":
    run_tests([a_given_number_of_copies_holds, an_old_version_keeps_its_copies_until_it_is_erased,
               a_private_content_is_not_indexed, the_same_bytes_get_both_kinds_of_copies,
               the_first_readings_of_the_account_may_overlap])
