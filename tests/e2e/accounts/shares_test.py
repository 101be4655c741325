#!/usr/bin/env python3
"""Share links."""

from support.accounts.users import create
from support.checks import refused
from support.clients.estuary import Estuary
from support.contents.versions import Files, prune, restart
from support.harness import check, devnet_node, run_tests, weir


def a_link_serves_one_file_until_it_ends(folder):
    with devnet_node(folder) as (node, api, _):
        alice, bob, anyone = create(api, "alice"), create(api, "bob"), Estuary(api.base)
        album = alice.post("/api/v1/collections", {"name": "album"})["id"]
        entry = alice.request("PUT", "/api/v1/collections/album/data?path=a/page.html", b"<script>1</script>")

        def share(**settings):
            return alice.post("/api/v1/collections/album/shares", {"path": "a/page.html", **settings})

        url = weir(api, "collection", "share", "album", "a/page.html", "--token", alice.token, json_lines=False).strip()
        check(url.startswith(api.base), url)
        first, brief, revoked = "GET " + url.removeprefix(api.base), share(expires=1), share()
        check(anyone(first, headers={"Range": "bytes=1-6"}, status=206) == b"script", "a range")
        check(entry["cid"] not in url + str(anyone.headers), "the CID is revealed")
        check(anyone.headers["Content-Disposition"].startswith("attachment"), "a page is shown on the API's origin")
        anyone(first + "x", status=404)
        refused(404, bob, "POST", f"/collections/{album}/shares", {"path": "a/page.html"})
        refused(404, bob, "DELETE", f"/shares/{revoked['id']}")
        check(not bob.get("/api/v1/shares")["items"], "another user's links are listed")
        weir(api, "collection", "unshare", revoked["id"], "--token", alice.token)
        anyone("GET " + revoked["url"], status=404)
        check(anyone.status_after_expiry("GET " + brief["url"], node) == 404, "the status of an expired link")
        check(len(weir(api, "collection", "shares")) == 1, "the links that are left")
        for disabled, status in ((True, 404), (False, 200)):
            api.request("PATCH", "/api/v1/users/alice", {"disabled": disabled})
            anyone(first, status=status)
        alice.request("DELETE", "/api/v1/collections/album/entries?path=a/page.html")
        check(entry["cid"] not in str(anyone(first, status=404)), "the error reveals the CID")


def a_browser_gets_a_page_for_a_dead_link_and_a_program_gets_json(folder):
    with devnet_node(folder) as (_, api, _):
        files, anyone, browser = Files(api, versions=False), Estuary(api.base), {"Accept": "text/html,*/*;q=0.8"}
        files.put("a", b"text")
        url = "GET " + api.post(f"{files.base}/shares", {"path": "a"})["url"]
        check(anyone(url + "?utm_source=mail", headers=browser) == b"text", "a link with an added parameter")
        files.delete("a")
        for link in (url, url + "/", url + "/more", "GET /api/v1/shared/", "GET /api/v1/shared"):
            check(b"This link does not work" in anyone(link, headers=browser, status=404), link)
            anyone(link, status=404)
            check("json" in anyone.headers["Content-Type"], link)
        check(b"This link does not work" in anyone(url + "?utm_source=mail", headers=browser, status=404), "a query")


def deleting_a_file_ends_its_links_for_good(folder):
    with devnet_node(folder) as (node, api, _):
        files, anyone = Files(api, versions=True, lifecycle=[{"prefix": "expired", "expireDays": 1}]), Estuary(api.base)
        paths = ("undeleted", "replaced", "moved", "copied", "erased", "folder/file", "expired", "kept")
        written = {path: files.put(path, path.encode()) for path in paths}
        links = {path: "GET " + api.post(f"{files.base}/shares", {"path": path})["url"] for path in paths}
        files.put("replaced", b"newer")
        for verb, path in (("move", "moved"), ("copy", "copied"), ("copy", "erased")):
            api.post(f"{files.base}/{verb}", {"from": path, "to": f"{path}-2"})
        for path, link in links.items():
            check(anyone(link) == path.encode(), path)

        for path in ("undeleted", "replaced", "moved-2", "copied", "folder&recursive=1"):
            files.delete(path)
        files.erase(written["erased"])
        files.erase(files.versions(path="undeleted", exact=1)[0])
        files.put("replaced", b"again")
        files.api = api = restart(node, "3d")
        prune(files)
        for path, link in links.items():
            Estuary(api.base)(link, status=200 if path == "kept" else 404)
        check([link["path"] for link in api.get("/api/v1/shares")["items"]] == ["kept"], "ended links are listed")


if __name__ == "__main__":
    run_tests([a_link_serves_one_file_until_it_ends, a_browser_gets_a_page_for_a_dead_link_and_a_program_gets_json,
               deleting_a_file_ends_its_links_for_good])
