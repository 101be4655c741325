#!/usr/bin/env python3
"""The Estuary V1 API: every route with its status and shape, and who may call it."""
import base64
import random
import urllib.parse
import urllib.request

from support.clients.estuary import LEVEL_OF, NOT_IMPLEMENTED, OF_UPKEEP, Estuary, form, succeeded
from support.harness import DEADLINE, check, devnet_node, run_tests
from support.ipfs.swarm import swarm_node

FOO = "bafkreifvxooyaffa7gy5mhrb46lnpdom34jvf4r42mubf5efbodyvzeujq"
CONTENT = ("id createdAt updatedAt cid name userId description size type active offloaded replication aggregatedIn "
           "aggregate pinning pinMeta replace origins failed location dagSplit splitFrom pinningStatus dealStatus")
DEAL = ("ID CreatedAt UpdatedAt DeletedAt content user_id propCid dealUuid miner dealId failed verified slashed failedAt "
        "dtChan transferStarted transferFinished onChainAt sealedAt deal_protocol_version miner_version")
FAILURE = "ID miner deal_uuid phase message content minerVersion user_id"
ASK = "miner price verifiedPrice minPieceSize maxPieceSize miner_version"
PIN = "requestid status created delegates info pin"
ADDED = "cid retrieval_url estuary_retrieval_url estuaryId providers"
DATA = random.Random(1).randbytes(5 * 2**20 + 7)


def user(api, name, **settings):
    return Estuary(api.base, api.post("/api/v1/users", {"name": name, **settings})["token"])


def accounts(api, admin):
    nobody = Estuary(api.base)
    admin("POST /admin/invite/one", has="code")
    admin("POST /admin/invites/two", has="code")
    carol = {"username": "Carol", "passwordHash": "hashed by the client"}
    nobody.refused(404, "ERR_INVALID_INVITE", "POST /register", {**carol, "inviteCode": "none"})
    nobody("POST /register", {**carol, "inviteCode": "one"}, has="token expiry")
    nobody.refused(400, "ERR_INVITE_ALREADY_USED", "POST /register", {**carol, "inviteCode": "one"})
    nobody.refused(400, "ERR_USERNAME_TAKEN", "POST /register", {**carol, "inviteCode": "two"})
    nobody.refused(403, "ERR_INVALID_PASSWORD", "POST /login", {**carol, "passwordHash": "another password"})
    nobody.refused(400, "ERR_INVALID_INPUT", "POST /login", b"{")
    me = Estuary(api.base, nobody("POST /login", carol, has="token expiry")["token"])
    invites = admin("GET /admin/invites", has="code createdBy claimedBy createdAt")
    # Both may be from the same millisecond, and then either can be first.
    check(sorted(each["claimedBy"] for each in invites) == ["", "carol"], f"invites: {invites}")
    me("PUT /user/password", {"newPasswordHash": "another password"})
    me("PUT /user/address", {"address": "f01234"})
    viewer = me("GET /viewer", has="username perms id address miners auth_expiry settings")
    check((viewer["username"], viewer["perms"], viewer["address"]) == ("carol", 2, "f01234"), viewer)
    check(viewer["settings"]["uploadEndpoints"] == [api.base + "/content/add"], viewer)
    listed = admin("GET /admin/users", has="id username spaceUsed numFiles")
    check({u["username"]: u["id"] for u in listed}["carol"] == viewer["id"], listed)
    for named_by in ("token", "tokenHash"):
        key = me("POST /user/api-keys?perms=upload&expiry=300h&label=camera", has="token tokenHash label expiry isSession")
        check({**key, "token": ""} in me("GET /user/api-keys"), "the key is not listed")
        check(Estuary(api.base, key["token"])("GET /viewer")["perms"] == 1, "the level of an upload key")
        me(f"DELETE /user/api-keys/{key[named_by]}")
        Estuary(api.base, key["token"]).refused(401, "ERR_INVALID_TOKEN", "GET /viewer")
    me("DELETE /user/api-keys/unknown")


def uploads(api, alice):
    """Returns the answer for a large file."""
    check(alice("POST /put", **form(("data", b"foo\n", "foo")), has=ADDED)["cid"] == FOO, "the CID of a small file")
    big = alice("POST /content/add", **form(("data", DATA, "x"), ("filename", b"big.bin"), ("replication", b"2")), has=ADDED)
    content = alice(f"GET /content/{big['estuaryId']}", has=CONTENT)
    check((content["name"], content["replication"], content["active"]) == ("big.bin", 2, True), content)
    check(alice(f"GET /content/read/{content['id']}") == DATA, "the bytes")
    with urllib.request.urlopen(big["estuary_retrieval_url"], timeout=DEADLINE) as got:
        check(got.read() == DATA and got.url == big["retrieval_url"] and not got.url.startswith(api.base), got.url)
    alice(f"GET /gw/ipfs/{FOO}", status=307)
    alice(f"GET /get/{FOO}", status=307)
    check(alice.headers["Location"] == f"/gw/ipfs/{FOO}", "the redirect")
    check("message" in alice.add("again", b"foo\n", "ignore-dupes=true", 409), "a duplicate")
    car = api.request("GET", f"/api/v1/contents/{FOO}/car", raw=True)
    check(alice("POST /content/add-car?filename=foo.car", car, has=ADDED)["cid"] == FOO, "the root of a CAR")
    alice.refused(400, "ERR_INVALID_INPUT", "POST /content/add-car", car[:-2])
    alice.refused(415, "ERR_UNSUPPORTED_CONTENT_TYPE", "POST /content/add", b"plain")
    alice.refused(400, "ERR_INVALID_INPUT", "POST /content/add", **form(("other", b"field")))
    alice.refused(400, "ERR_INVALID_INPUT", "POST /content/add?replication=x", **form(("data", b"1")))
    check([c["name"] for c in alice("GET /content/list", has=CONTENT)] == ["foo.car", "big.bin", "foo"], "the list")
    check([c["name"] for c in alice("GET /content/contents?limit=1&offset=1", has=CONTENT)] == ["big.bin"], "a page")
    check(alice("GET /content/stats", has="id cid name size bwUsed pinningStatus")[0]["cid"] == {"/": FOO}, "stats")
    check(len(alice(f"GET /content/by-cid/{FOO}", has="content deals")) == 2, "by CID")
    check(alice("GET /user/stats", has="totalSize")["numPins"] == 3, "the user's stats")
    check(alice(f"GET /content/aggregated/{content['id']}") == [], "aggregated")
    alice(f"GET /content/ensure-replication/{FOO}")
    alice(f"DELETE /content/{alice.add('mistake', b'oops')['estuaryId']}")
    return big


def collections(alice, watch, peer):
    uuid = alice("POST /collections/", {"name": "album"}, has="createdAt uuid name description userId cid")["uuid"]
    other = alice("POST /collections/create", {"name": "album", "description": "the same name"})["uuid"]
    check(len(alice("GET /collections/")) == len(alice("GET /collections/list")) == 2, "the collections")
    one, two = alice.add("one", b"1", f"coluuid={uuid}&dir=/a")["estuaryId"], alice.add("two", b"2")["estuaryId"]
    check(alice.add("one", b"9", f"coluuid={uuid}&dir=/a", 400)["error"]["reason"] == "ERR_CONTENT_IN_COLLECTION", "taken")
    alice(f"POST /collections/{uuid}?dir=/ab", [two])
    alice.refused(400, "ERR_CONTENT_IN_COLLECTION", f"POST /collections/{uuid}?dir=/ab", [two])
    alice.refused(400, "ERR_CONTENT_IN_COLLECTION", f"POST /collections/fs/add?coluuid={uuid}&content={two}&dir=/ab")
    alice.refused(404, "ERR_CONTENT_NOT_FOUND", f"POST /collections/{uuid}", [999])
    alice.refused(404, "ERR_RECORD_NOT_FOUND", "POST /collections/unknown", [two])
    alice.refused(400, "ERR_BAD_REQUEST", f"GET /collections/{uuid}?dir=/ab/two")
    alice(f"POST /collections/fs/add?coluuid={uuid}&content={two}&dir=/a/../../b/c")
    alice("POST /collections/add-content", {"coluuid": other, "contents": [one], "cids": [FOO]})
    alice(f"POST /collections/fs/add?col={other}&content={two}&path=/d/renamed")
    check("/d/renamed" in [c["path"] for c in alice(f"GET /collections/content/{other}")], "a legacy path")
    alice(f"DELETE /collections/{other}")

    remote = [peer.api.upload(name, {"": name.encode()})["cid"] for name in ("pinned", "created", "third")]
    for cid in remote:
        peer.api.post("/api/v1/public-roots", {"cid": cid})
    pin = {"cid": remote[0], "name": "pinned", "origins": [peer.address], "meta": {"collection": uuid, "dir": "/a"}}
    added = alice("POST /content/add-ipfs", pin, status=202, has=PIN + " content")
    watch.wait_for(lambda e: e["kind"] == "entry.stored" and e["fields"]["path"] == "a/pinned")
    check(alice(f"GET /pinning/pins/{added['requestid']}", has=PIN)["status"] == "pinned", "the pin")
    check(alice(f"GET /content/{added['content']['id']}")["cid"] == remote[0], "the pin's content")
    alice("POST /content/add-ipfs?ignore-dupes=true", pin, status=302, has="message")
    alice("POST /content/create", {"root": remote[1], "name": "created", "peers": [peer.address], "coluuid": uuid}, has="id")
    watch.wait_for(lambda e: e["kind"] == "entry.stored" and e["fields"]["path"] == "created")
    third = alice("POST /pinning/pins", {"cid": remote[2], "origins": [peer.address]}, status=202, has=PIN)
    third = alice(f"POST /pinning/pins/{third['requestid']}", {"cid": FOO}, status=202, has=PIN)
    alice(f"DELETE /pinning/pins/{third['requestid']}", status=202)
    check(alice("GET /pinning/pins", has="results")["count"] == 2, "the pins")

    def paths():
        return [c["path"] for c in alice(f"GET /collections/{uuid}", has=CONTENT + " path")]

    check(paths() == ["/a/one", "/a/pinned", "/ab/two", "/b/c/two", "/created"], paths())
    listing = alice(f"GET /collections/{uuid}?dir=/", has="name type size contId dir coluuid updatedAt")
    check([(e["name"], e["type"]) for e in listing][2:] == [("b", "directory"), ("created", "file")], listing)
    check(alice(f"GET /collections/fs/list?col={uuid}&dir=/a")[0]["contId"] == one, "a folder")
    check(len(alice(f"GET /collections/content?coluuid={uuid}&colpath=/a")) == 2, "/ab is not in /a")
    root = alice(f"POST /collections/{uuid}/commit", has=PIN)["pin"]["cid"]
    check(alice("GET /collections")[0]["cid"] == root, "the committed CID")
    with urllib.request.urlopen(f"{alice.base}/gw/ipfs/{root}/b/c/two", timeout=DEADLINE) as got:
        check(got.read() == b"2", "a file of the commit")
    alice.refused(404, "ERR_INVALID_FILTER", f"DELETE /collections/{uuid}/contents", {"by": "name", "value": "x"})
    alice(f"DELETE /collections/{uuid}/contents", {"by": "path", "value": "/a"})
    alice(f"DELETE /collections/{uuid}/contents", {"by": "content_id", "value": str(two)})
    check(paths() == ["/created"] and alice(f"GET /content/{one}")["active"], "contents stay when their entries go")
    return uuid


def deals(api, watch, alice, admin, big):
    """Returns the status of one active deal, and the number of a staging zone."""
    number, nobody = big["estuaryId"], Estuary(api.base)
    content = api.get("/api/v1/contents", cid=big["cid"])["items"][0]["id"]
    for each in api.everything("/api/v1/contents"):
        if each["id"] != content:
            api.request("DELETE", f"/api/v1/contents/{each['id']}")
    for path in ("deals", "deal"):
        cost = alice(f"POST /{path}/estimate", {"size": 2**20, "replication": 2, "durationBlks": 600_000}, has="totalFil")
        check(int(cost["totalAttoFil"]) > 0 and len(cost["Asks"]) == 2, cost)
    refusing, *others = [m["addr"] for m in nobody("GET /public/miners", has="addr name suspended version chain_info")]
    suspended = [m for m in [refusing, *others] if m not in (refusing, *others[:2])]
    for miner in suspended:
        admin(f"POST /admin/miners/rm/{miner}")
    api.post(f"/api/v1/devnet/providers/{refusing}", {"refuse": "busy"})
    admin(f"POST /admin/miners/suspend/{others[0]}", {"reason": "maintenance"})
    zone = alice("GET /content/staging-zones", has="id ID createdAt minSize maxSize curSize user location status")[0]
    check(alice(f"GET /content/staging-zones/{zone['id']}")["status"] == "open", "the zone")
    check([c["id"] for c in alice(f"GET /content/staging-zones/{zone['id']}/contents")] == [number], "the zone's contents")
    api.post(f"/api/v1/buckets/{api.get(f'/api/v1/contents/{content}')['bucket']}/close")
    watch.wait_for(lambda e: e["kind"] == "deal.rejected")
    admin(f"PUT /admin/miners/unsuspend/{others[0]}")
    watch.wait_for(lambda e: e["kind"] == "content.active" and e["subject"] == content)
    status = alice(f"GET /content/status/{number}", has="content deals failuresCount")
    good = [d for d in status["deals"] if not d["deal"]["failed"]]
    check({d["deal"]["miner"] for d in good} == set(others[:2]) and status["failuresCount"] >= 1, status)
    deal = good[0]["deal"]
    check(set(DEAL.split()) <= deal.keys() and good[0]["onChainState"]["sectorStartEpoch"] > 0, good[0])
    check(alice(f"GET /deals/status/{deal['ID']}", has="deal transfer onChainState")["deal"] == deal, "the deal")
    for path in ("deals", "deal"):
        check(alice(f"GET /{path}/status-by-proposal/{deal['propCid']}")["deal"] == deal, "by proposal")
        check(alice(f"GET /{path}/status/{deal['miner']}/{deal['propCid']}")["DealID"] == deal["dealId"], "by provider")
        check(alice(f"GET /{path}/proposal/{deal['propCid']}")["Proposal"]["Provider"] == deal["miner"], "the proposal")
        alice(f"GET /{path}/info/{deal['dealId']}", has="Proposal State")
        alice(f"GET /{path}/query/{deal['miner']}", has=ASK)
        check(alice(f"POST /{path}/transfer/status", good[0]["transfer"]["channelId"]) == good[0]["transfer"], "by channel")
        check(alice(f"GET /{path}/transfer/in-progress") == {}, "a transfer is still in progress")
    transfer = alice(f"GET /deals/transfer/status/{deal['dtChan']}")
    check(transfer == good[0]["transfer"] and transfer["statusMessage"] == "Completed" and transfer["sent"] >= len(DATA), transfer)
    check({d["transfer"]["statusMessage"] for d in status["deals"] if d not in good} == {"Failed"}, status)
    check(admin(f"GET /admin/miners/transfers/{deal['miner']}")["sendingTransfers"] == [], "the provider's transfers")
    alice("GET /deals/failures", has=FAILURE)
    alice(f"GET /content/failures/{number}", has=FAILURE)
    alice("GET /content/deals", has=CONTENT + " aggregatedFiles")
    check(deal["dealId"] in alice("GET /content/all-deals", has="deals cids")[0]["deals"], "the last day's deals")
    check(alice(f"GET /content/bw-usage/{number}")["totalOut"] >= 2 * len(DATA), "what providers have downloaded")
    check(len(alice("GET /user/export", has="Version Date")["Version1"]["Deals"]) == len(status["deals"]), "the export")

    wanted = suspended[-1]
    admin.refused(400, "ERR_INVALID_INPUT", f"POST /deals/make/{wanted}", {"content_id": number})
    for miner in suspended:
        admin(f"POST /admin/miners/add/{miner}?name=back")
    made = admin(f"POST /deals/make/{wanted}", {"content_id": number})["deal"]
    watch.wait_for(lambda e: e["kind"] == "deal.active" and e["fields"]["provider"] == wanted)
    check(admin(f"GET /deals/status/{made}")["deal"]["miner"] == wanted, "the deal that was asked for")
    watch.wait_for(lambda _: api.get(f"/api/v1/contents/{content}")["state"] == "active")
    return deal, refusing, content


def public(api, big, deal, refusing):
    nobody, cid = Estuary(api.base), big["cid"]
    private = [f"/public/by-cid/{cid}", f"/public/miners/deals/{deal['miner']}", "/public/deals/failures",
               f"/public/miners/failures/{refusing}", f"/retrieval-candidates/{cid}"]
    for path in private:
        check(not nobody("GET " + path), f"{path} shows a private content")
    api.post("/api/v1/public-roots", {"cid": cid, "content": api.get("/api/v1/contents", cid=cid)["items"][0]["id"]})
    for path, has in zip(private, ["content deals", "id contentCid dealId", FAILURE, FAILURE, "Miner RootCid DealID"],
                         strict=True):
        nobody("GET " + path, has=has)
    stats = nobody("GET /public/stats", has="totalStorage totalObjectsRef totalBytesUploaded totalUsers totalStorageMiner")
    check((stats["totalFilesStored"], stats["dealsOnChain"]) == (1, 3), stats)
    nobody("GET /public/info", has="primaryAddress")
    check(nobody(f"GET /public/miners/stats/{refusing}", has="miner dealCount chainInfo")["errorCount"] >= 1, "errors")
    nobody(f"GET /public/miners/storage/query/{refusing}", has=ASK)
    days = nobody("GET /public/metrics/deals-on-chain", has="time dealsOnChainBytes dealsAttempted dealsFailed")
    check(sum(day["dealsSealed"] for day in days) == 3, days)
    check(nobody("GET /health") == {"status": "ok"}, "health")
    nobody("GET /swagger/index.html", status=307)
    for name in ("prometheus", "opencensus"):
        nobody(f"GET /debug/metrics/{name}", status=307)
        check(nobody.headers["Location"] == "/metrics", "the metrics")


def claims(api, alice, bob, admin):
    instance = api.post("/api/v1/ffs/instances", {"name": "holds the worker key"})["id"]
    wallets = f"/api/v1/ffs/instances/{instance}/wallets"
    worker = api.get(wallets)["items"][0]["addr"]
    miner = api.post("/api/v1/devnet/providers", {"address": worker})["id"]
    for path in ("/user/miner", "/miner"):
        message = alice(f"GET {path}/claim/{miner}")["hexmsg"]
        check(bytes.fromhex(message).decode() == f"---- user {alice('GET /viewer')['id']} owns miner {miner} ----", message)
        claim = {"miner": miner, "claim": api.post(f"{wallets}/{worker}/sign", {"message": message})["signature"]}
        bob.refused(400, "ERR_INVALID_MINER_CLAIM_SIG", f"POST {path}/claim", claim)
        check(alice(f"POST {path}/claim", claim) == {"success": True}, "the claim")
        bob.refused(401, "ERR_MINER_NOT_OWNED", f"POST {path}/suspend/{miner}", {"reason": "not mine"})
        alice(f"POST {path}/suspend/{miner}", {"reason": "moving"})
        alice(f"PUT {path}/set-info/{miner}", {"name": "Mine"})
        stats = bob(f"GET /public/miners/stats/{miner}")
        check((stats["name"], stats["suspended"], stats["suspendedReason"]) == ("Mine", True, "moving"), stats)
        alice(f"PUT {path}/unsuspend/{miner}")
    check(alice("GET /viewer")["miners"] == [miner], "the claimed providers")
    admin(f"PUT /admin/miners/set-info/{miner}", {"name": "Theirs"})
    admin(f"POST /admin/miners/suspend/{miner}", {"reason": "by the operator"})
    alice.refused(401, "ERR_MINER_NOT_OWNED", f"PUT /user/miner/unsuspend/{miner}")


def administration(admin, big):
    number = big["estuaryId"]
    check(admin("GET /admin/balance", has="balance marketEscrow marketAvailable")["account"] == admin("GET /admin/fil-address"),
          "the address")
    admin("POST /admin/add-escrow/0.5", has="MsgCid")
    check(admin("GET /admin/dealstats")[str(number)]["numConfirmed"] == 3, "the deals of the content")
    admin("GET /admin/disk-info", has="bstoreSize bstoreFree lmdbStat")
    check(admin("GET /admin/stats", has="numMiners numUsers numFiles pinQueueSize")["totalDealsSuccessful"] == 3, "stats")
    check("api" in admin("GET /admin/system/config")["data"]["primary"], "the configuration")
    admin("GET /admin/miners/", has="addr name suspended chain_info")
    admin("GET /admin/miners/stats", has="miner totalDeals confirmedDeals failedDeals dealFaults")
    check(admin("GET /admin/cm/progress", has="InProgress NoDeals TotalTopLevel")["GoodContents"] == [number], "progress")
    admin("GET /admin/cm/all-deals", has="Miner Cid DealID")
    check(admin("GET /admin/cm/offload/candidates", has=CONTENT + " totalDeals")[0]["activeDeals"] == 3, "candidates")
    plan = admin("POST /admin/cm/offload/collect", {"spaceRequested": 1})
    check(admin("POST /admin/cm/offload/collect", {"spaceRequested": 1, "users": [admin("GET /viewer")["id"]]})["spaceFreed"] == 0,
          "the plan has a content of another user")
    check(plan["dryRun"] and not admin(f"GET /content/{number}")["offloaded"] and plan["spaceFreed"] > len(DATA), plan)
    check(admin(f"GET /admin/cm/health/{number}", has="user content deals")["foundBlocks"] == 7, "health")
    check(admin(f"GET /admin/cm/health-by-cid/{big['cid']}", has="contents cid")["traverseError"] == "", "health by CID")
    check(admin(f"POST /admin/cm/offload/{number}")["blocksRemoved"] == 7, "offload")
    admin(f"GET /admin/retrieval/querytest/{number}")
    check(admin(f"GET /admin/cm/read/{number}") == DATA, "the bytes from a provider")
    admin(f"GET /admin/cm/refresh/{number}")
    done = admin("POST /admin/cm/offload/collect", {"spaceRequested": 1, "execute": True})
    check(done["blocksRemoved"] == 7 and admin(f"GET /content/{number}")["offloaded"], done)
    admin("GET /admin/retrieval/stats", has="records failures")
    admin("POST /admin/cm/gc")
    admin("POST /admin/loglevel", {"system": "*", "level": "warn"})
    admin("POST /admin/cm/dealmaking", {"enabled": False})
    check(admin("GET /viewer")["settings"]["dealMakingDisabled"], "deal making is paused")


def network(admin, peer):
    nobody = Estuary(admin.base)
    listed = [{"ID": peer.id, "Addrs": [peer.address.rpartition("/p2p/")[0]]}]
    admin.refused(400, "ERR_INVALID_INPUT", "POST /admin/peering/peers", [*listed, {"ID": "x", "Addrs": ["y"]}])
    check(admin("GET /admin/peering/peers") == [], "a refused list was added in part")
    for path in ("peers", "peers/add"):
        admin(f"POST /admin/peering/{path}", listed, has="message peers")
    check(admin("GET /admin/peering/peers", has="Connected")[0]["Addrs"] == listed[0]["Addrs"], "the peering list")
    for action, state in (("stop", "stopped"), ("start", "running")):
        admin(f"POST /admin/peering/{action}", has="message")
        check(admin("GET /admin/peering/status") == {"state": state}, state)
    admin("DELETE /admin/peering/peers", [peer.id], has="message peers")
    check(admin("GET /admin/net/peers") == nobody("GET /public/net/peers") == [peer.id], "the peers")
    own = nobody("GET /public/net/addrs", has="id addresses")
    check(nobody("GET /net/addrs") == own, "the legacy path")
    check(admin("GET /admin/shuttle/list", has="handle online storageStats")[0]["addrInfo"]["ID"] == own["id"], "shuttles")
    key = base64.b64encode(b"\x08\x01\x12\x20" + bytes(32)).decode()
    body = urllib.parse.urlencode({"pubKey": key, "addresses": "/ip4/127.0.0.1/tcp/1"}).encode()
    server = admin("POST /admin/autoretrieve/init", body, has="handle token addrInfo advertiseInterval")
    beat = Estuary(admin.base, server["token"])("POST /autoretrieve/heartbeat", has="handle lastConnection")
    check(admin("GET /admin/autoretrieve/list") == [beat] and beat["lastConnection"] > server["lastConnection"], beat)
    other = admin("POST /admin/autoretrieve/init", **form(("addresses", b"/ip4/127.0.0.1/tcp/1"), ("pubKey", key.encode())))
    check(other["addrInfo"] == server["addrInfo"], f"from a multipart form: {other}")
    for route in sorted(NOT_IMPLEMENTED):
        check(admin(route, status=501)["error"]["details"].count(".") >= 2, f"{route} names no replacement")


def every_route_answers_and_users_see_only_their_own(folder):
    with devnet_node(folder, "--swarm", "/ip4/127.0.0.1/tcp/0", "--private-origins") as (_, api, watch), \
            swarm_node(folder / "peer") as peer:
        admin, alice, bob = user(api, "root", admin=True), user(api, "alice"), user(api, "bob")
        accounts(api, admin)
        big = uploads(api, alice)
        uuid = collections(alice, watch, peer)
        deal, refusing, _ = deals(api, watch, alice, admin, big)
        number, own = big["estuaryId"], bob("POST /collections", {"name": "mine"})["uuid"]
        for route in (*(f"GET /content/{word}{number}" for word in ("", "status/", "failures/", "bw-usage/", "aggregated/", "read/")),
                      f"GET /collections/{uuid}", f"DELETE /collections/{uuid}", f"POST /collections/{uuid}/commit",
                      f"DELETE /collections/{uuid}/contents", f"POST /collections/{uuid}",
                      f"POST /collections/fs/add?coluuid={own}&content={number}", f"GET /deals/status/{deal['ID']}",
                      f"GET /deals/transfer/status/{deal['dtChan']}",
                      f"GET /deals/proposal/{deal['propCid']}", f"GET /deals/status-by-proposal/{deal['propCid']}",
                      f"GET /deals/status/{deal['miner']}/{deal['propCid']}", "GET /content/all-deals?all=true"):
            bob.refused(403, "ERR_NOT_AUTHORIZED", route)
        bob.add("intruder", b"x", f"coluuid={uuid}", 403)
        zone = alice("GET /content/staging-zones")[-1]["id"]
        for path in ("content/list", "content/stats", "content/deals", "content/all-deals", "deals/failures",
                     f"content/by-cid/{big['cid']}", f"content/staging-zones/{zone}/contents"):
            check(bob("GET /" + path) == [], f"{path} shows another user's data")
        public(api, big, deal, refusing)
        network(admin, peer)
        claims(api, alice, bob, admin)
        administration(admin, big)
    untested = LEVEL_OF.keys() - NOT_IMPLEMENTED - OF_UPKEEP - succeeded
    check(not untested, f"never succeeded: {sorted(untested)}")


def every_route_checks_its_caller_and_its_input(folder):
    with devnet_node(folder) as (node, api, _):
        admin, alice = user(api, "root", admin=True), user(api, "alice")
        keys = {level: Estuary(api.base, api.post("/api/v1/users/alice/keys", {"level": level})["token"])
                for level in ("read", "upload")}
        tenant = Estuary(api.base, api.post("/api/v1/ffs/instances", {"name": "tenant"})["token"])
        callers = [(Estuary(api.base), ""), (Estuary(api.base, "weir_unknown"), ""), (keys["upload"], "key upload"),
                   (keys["read"], "key read"), (alice, "key upload read user"), (admin, "key upload read user admin")]
        for route, level in LEVEL_OF.items():
            for caller, admitted in [*callers, *([] if "pinning" in route else [(tenant, "")])]:
                status, answer = caller.send(route)
                is_refusal = status in (401, 403) and answer["error"]["reason"] != "invalid address in request body"
                check(is_refusal != (level in ["anyone", *admitted.split()]), f"{route} as {admitted!r}: {status} {answer}")
                check(status < 500 or (status == 501 and route in NOT_IMPLEMENTED), f"{route}: {status} {answer}")
        for path in ("/content/x", "/content/status/-1", "/content/by-cid/x", "/public/by-cid/x", "/deals/info/x",
                     "/deals/query/x", "/get/x", "/gw/ipfs/x", "/content/99999999999999999999999"):
            alice.refused(400, "ERR_INVALID_INPUT", "GET " + path)
        alice.refused(404, "ERR_CONTENT_NOT_FOUND", "GET /content/7")
        alice.refused(404, "ERR_CONTENT_NOT_FOUND", "DELETE /content/7")
        alice.refused(404, "ERR_CONTENT_NOT_FOUND", f"GET /content/ensure-replication/{FOO}")
        alice.refused(400, "ERR_INVALID_QUERY_PARAM_VALUE", "GET /content/list?limit=x")
        alice.refused(401, "ERR_NOT_AUTHORIZED", "POST /autoretrieve/heartbeat")
        brief = Estuary(api.base, alice("POST /user/api-keys?expiry=1s")["token"])
        brief.status_after_expiry("GET /viewer", node)
        brief.refused(401, "ERR_TOKEN_EXPIRED", "GET /viewer")
        alice.refused(404, "Not Found", "GET /user/unknown")
        alice.refused(405, "Method Not Allowed", "PUT /viewer")
        nobody = Estuary(api.base)
        nobody.refused(401, "ERR_AUTH_MISSING", "GET /user/unknown")
        nobody.refused(401, "ERR_AUTH_MISSING_BEARER", "GET /viewer", headers={"Authorization": "Basic eDp5"})

        page = {"Origin": "https://example.org", "Sec-Fetch-Site": "cross-site"}
        nobody("OPTIONS /content/add", headers=page, status=204)
        check("Authorization" in nobody.headers["Access-Control-Allow-Headers"], "the preflight")
        for path in ("/viewer", "/pinning/pins", "/public/stats"):
            alice("GET " + path, headers=page)
            check(alice.headers["Access-Control-Allow-Origin"] == "*", path)
            nobody("POST /api/v1/session", {"token": alice.token})
            nobody("GET " + path, headers={**page, "Cookie": nobody.headers["Set-Cookie"].split(";")[0]}, status=401)


if __name__ == "__main__":
    run_tests([every_route_answers_and_users_see_only_their_own, every_route_checks_its_caller_and_its_input])
