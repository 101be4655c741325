#!/usr/bin/env python3
"""Collections over the HTTP API and the command line."""
import concurrent.futures
import functools
import hashlib
import json
import os
import random
import urllib.error
import urllib.parse

from support.harness import Api, Failure, check, devnet_node, run_tests, weir, write_tree
from support.values import MIB

LARGE = random.Random(1).randbytes(3 * MIB + 5)


class Collection:
    def __init__(self, api, name, headers=None):
        self.api, self.headers = api, headers
        self.id = api.request("POST", "/api/v1/collections", {"name": name}, headers)["id"]

    def call(self, method, route="", body=None, raw=False, **query):
        target = f"/api/v1/collections/{self.id}{route}?{urllib.parse.urlencode(query)}"
        return self.api.request(method, target, body, self.headers, raw)

    def put(self, path, data, **query):
        return self.call("PUT", "/data", data, path=path, **query)

    def read(self, path):
        return self.call("GET", "/data", raw=True, path=path)

    def paths(self, **query):
        page = self.call("GET", "/entries", limit=200, **query)
        rest = self.paths(**{**query, "after": page["next"]}) if page["next"] else []
        return [entry["path"] for entry in page["items"]] + rest


def refused(code, action):
    try:
        action()
    except urllib.error.HTTPError as answer:
        problem = json.load(answer)
        check(problem["code"] == code, f"expected {code}, got {problem}")
        return problem
    raise Failure(f"expected {code}, but the request succeeded")


def state_of(api, entry):
    return api.get(f"/api/v1/contents/{entry['content']}")["state"]


def entries_are_listed_moved_and_removed(folder):
    with devnet_node(folder) as (_, api, _):
        c = Collection(api, "photos")
        refused("already-exists", lambda: Collection(api, "photos"))
        first = c.put("a/b/one", b"one")
        check(first["etag"] == hashlib.md5(b"one").hexdigest(), f"the entry is {first}")
        for path in ("a/b/b/x", "a/two", "a.txt", "../up", "é\n"):
            c.put(path, path.encode())
        check(c.paths() == ["../", "a.txt", "a/", "é\n"], f"the top has {c.paths()}")
        check(c.paths(path="a") == ["a/b/", "a/two"], f"a has {c.paths(path='a')}")
        check(c.paths(recursive=1, q="TWO") == ["a/two"] and c.read("../up") == b"../up", "search or read failed")
        refused("already-exists", lambda: c.put("a/two", b"again"))
        refused("too-large", lambda: c.put("x" * 1025, b""))
        check(c.put("x" * 1024, b"")["size"] == 0, "the longest path is refused")

        refused("invalid-argument", lambda: c.call("POST", "/move", {"from": "a", "to": "a/c", "recursive": True}))
        refused("invalid-argument", lambda: c.call("POST", "/move", {"from": "a/b", "to": "a", "recursive": True}))
        check(weir(api, "collection", "mv", "photos", "a", "z", "--recursive") == [{"entries": 3}], "the move's count")
        weir(api, "collection", "cp", "photos", "z/b/one", "best/")
        weir(api, "collection", "rm", "photos", "z", "--recursive", "--dry-run")
        check(weir(api, "cat", "photos/z/b/one", json_lines=False) == "one", "a dry run removed it")
        weir(api, "collection", "rm", "photos", "", "--recursive", expect=1)
        weir(api, "collection", "rm", "photos", "z", "--recursive")
        check(state_of(api, first) != "removed" and c.read("best/one") == b"one", "the copy lost its content")
        c.put("best/one", b"new", overwrite=1)
        check(state_of(api, first) == "removed", "the replaced content stays")

        linked = api.upload("linked", {"": b"linked"})
        for path in ("l1", "l2"):
            weir(api, "collection", "link", "photos", linked["cid"], path)
        c.call("DELETE", "/entries", path="l1")
        check(c.read("l2") == b"linked", "a linked content went with its entry")
        api.request("DELETE", f"/api/v1/contents/{linked['id']}")
        entries = [line["path"] for line in weir(api, "collection", "files", "photos", "--recursive")]
        check(entries == ["../up", "a.txt", "best/one", "x" * 1024, "é\n"], f"the collection has {entries}")
        check((c.call("GET")["entries"], c.call("GET")["size"]) == (5, 16), f"the totals are {c.call('GET')}")

        token = {"Authorization": "Bearer " + api.post("/api/v1/tokens", {"name": "ann"})["token"]}
        theirs = Collection(api, "photos", token)
        mine = c.call("GET", "/entry", path="a.txt")
        refused("not-found", lambda: theirs.call("POST", "/entries", {"path": "x", "content": mine["content"]}))
        theirs.put("t", b"t")
        refused("not-found", lambda: theirs.call("POST", "/move", {"from": "t", "into": c.id}))
        refused("not-found", lambda: api.request("GET", f"/api/v1/collections/{c.id}/entries", None, token))
        listed = api.request("GET", "/api/v1/collections?owner=local", None, token)["items"]
        check([item["id"] for item in listed] == [theirs.id], f"a user sees {listed}")

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda i: c.put(f"many/{i:03}", str(i).encode()), range(510)))
        check(c.call("POST", "/move", {"from": "many", "to": "more", "recursive": True})["entries"] == 510, "two steps")
        check(c.paths(path="more") == [f"more/{i:03}" for i in range(510)], "the second page is wrong")
        refused("precondition", lambda: c.call("DELETE"))
        weir(api, "collection", "delete", "photos", "--force")
        check(not weir(api, "collection", "ls") and state_of(api, mine) == "removed", "the collection stays")


def a_commit_has_the_cid_of_the_same_files_added_whole(folder):
    files = {"a/b/large": LARGE, "a/b/zeros": bytes(3 * MIB), "a/c": b"c", "a.txt": b"", "d/e/f": b"f"}
    with devnet_node(folder) as (_, api, _):
        c = Collection(api, "site")
        for path, data in files.items():
            c.put(path, data)
        root = weir(api, "collection", "commit", "site")[0]["cid"]
        c.call("DELETE", "/entries", path="a/b/large")
        check(api.request("GET", f"/api/v1/contents/{root}/data/a/b/large", raw=True) == LARGE, "the snapshot changed")
        second = c.call("POST", "/commit", {})["cid"]
        check([pin["cid"] for pin in api.get("/api/v1/pins")["items"]] == [second], "the old root stays pinned")
        check(api.upload("whole", files)["cid"] == root, "the commit has another CID than an upload")
        c.put("a/c/below-a-file", b"")
        check(refused("already-exists", lambda: c.call("POST", "/commit", {}))["value"] == "a/c/below-a-file", "no path")
        c.call("DELETE", force=1)
        check(not api.get("/api/v1/pins")["items"], "the pin outlives the collection")


def parts_survive_a_crash_and_join_to_the_cid_of_the_whole(folder):
    with devnet_node(folder) as (node, api, _):
        c = Collection(api, "big")
        cuts = {"aligned": [0, 2 * MIB, 3 * MIB, len(LARGE)], "odd": [0, MIB + 7, MIB + 8, len(LARGE)]}
        uploads = {path: "/uploads/" + c.call("POST", "/uploads", {"path": path})["id"] for path in [*cuts, "gone"]}
        for path, at in cuts.items():
            c.call("PUT", uploads[path] + "/parts/1", b"to be replaced", path=path)
            for number in (3, 1):
                c.call("PUT", f"{uploads[path]}/parts/{number}", LARGE[at[number - 1]:at[number]], path=path)
        c.call("PUT", uploads["gone"] + "/parts/1", bytes(range(256)) * 1024, path="gone")
        node.kill()
        check(node.start().wait_ready(), f"the node ended: {node.tail()}")
        c.api = api = Api(node.addresses["api"])
        api.post("/api/v1/store/gc")
        made = []
        for path, at in cuts.items():
            check([part["number"] for part in c.call("GET", uploads[path], path=path)["parts"]] == [1, 3], "parts are lost")
            complete = functools.partial(c.call, "POST", uploads[path] + "/complete", {"parts": 3}, path=path)
            refused("precondition", complete)
            c.call("PUT", uploads[path] + "/parts/2", LARGE[at[1]:at[2]], path=path)
            made.append(api.get("/api/v1/contents/" + complete()["content"]))
            check(c.read(path) == LARGE, f"{path} has other bytes")
        whole = api.upload("whole", {"": LARGE})
        for content in made:
            check(all(content[field] == whole[field] for field in ("cid", "dagSize", "blocks")), f"{content} is not {whole}")
        check([upload["path"] for upload in c.call("GET", "/uploads")["items"]] == ["gone"], "completed uploads stay")
        before = api.get("/api/v1/store")["loose"]["blocks"]
        c.call("DELETE", uploads["gone"], path="gone")
        check(api.get("/api/v1/store")["loose"]["blocks"] == before - 1, "an aborted part keeps its block")


def sync_sends_only_what_is_new_and_resumes_a_large_file(folder):
    source, large = folder / "source", random.Random(2).randbytes(16 * MIB + 1)
    write_tree(source, {"a": b"a", "sub/b c": b"b", "empty": b"", "large": large})
    (source / "hollow").mkdir()
    (source / "link").symlink_to("a")
    os.utime(source / "large", ns=(0, 1_000_000_005))
    with devnet_node(folder) as (_, api, _):
        def sync(*options):
            return tuple(weir(api, "sync", source, "files", "--to", "in", *options)[0].values())

        check(sync("--dry-run") == (6, len(large) + 3, 0) and not weir(api, "collection", "ls"), "a dry run changed something")
        c = Collection(api, "files")
        upload = c.call("POST", "/uploads", {"path": "in/large", "mtime": "1.000000005"})["id"]
        c.call("PUT", f"/uploads/{upload}/parts/1", large[:8 * MIB], path="in/large")
        c.call("PUT", f"/uploads/{upload}/parts/3", b"wrong", path="in/large")
        check(sync() == (6, 8 * MIB + 4, 0) and c.read("in/large") == large, "the large file was not resumed")
        check(c.paths(recursive=1) == ["in/a", "in/empty", "in/hollow/", "in/large", "in/link", "in/sub/b c"],
              str(c.paths(recursive=1)))

        before = (source / "a").stat()
        (source / "a").write_bytes(b"A")
        os.utime(source / "a", ns=(before.st_atime_ns, before.st_mtime_ns))
        os.utime(source / "sub/b c", ns=(0, 0))
        check(sync("--ignore-ctime") == (0, 0, 6), "a file with the same time or the same bytes was sent")
        check(sync("--checksum") == (1, 1, 5) and c.read("in/a") == b"A", "--checksum missed a change")


if __name__ == "__main__":
    run_tests([entries_are_listed_moved_and_removed, a_commit_has_the_cid_of_the_same_files_added_whole,
               parts_survive_a_crash_and_join_to_the_cid_of_the_whole, sync_sends_only_what_is_new_and_resumes_a_large_file])
