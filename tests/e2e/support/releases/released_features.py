"""One of everything that release 4f9c1f47 added to a data folder, for a single node and for a cluster."""
import json
import pathlib
import random
import unicodedata
import urllib.request

from support.clients.estuary import Estuary
from support.clients.s3 import S3
from support.harness import DEADLINE, Api, check, weir, write_tree
from support.polling import eventually
from support.values import Json

PASSWORD = unicodedata.normalize("NFD", "mot de passe d'été")
ENTRIES = {"2024/a.txt": b"a" * 700, "2024/b.txt": b"b" * 900, "empty": b""}
SURVEY = {f"night {i}/frame.fits": random.Random(i).randbytes(3000) + bytes(40_000) for i in range(5)}


def options(folder: pathlib.Path) -> tuple[object, ...]:
    (folder / "sources").mkdir(exist_ok=True)
    return ("--s3", "127.0.0.1:0", "--kubo-api", "127.0.0.1:0", "--reference-root", folder / "sources")


def bearer(token: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}"}


def kubo(addresses: Json, token: str, command: str, data: bytes | None = None) -> bytes:
    body = data and b'--cut\r\nContent-Disposition: form-data; name="file"; filename="f"\r\n\r\n' + data + b"\r\n--cut--\r\n"
    request = urllib.request.Request(f"{addresses['kuboApi']}/api/v0/{command}", body, method="POST",
                                     headers={**bearer(token), "Content-Type": "multipart/form-data; boundary=cut"})
    with urllib.request.urlopen(request, timeout=DEADLINE) as response:
        return response.read()


def fill_account(addresses: Json, api: Api) -> Json:
    token = weir(api, "user", "create", "alice", "--quota", "1GiB")[0]["token"]
    user = bearer(token)
    api.request("PATCH", "/api/v1/users/alice", {"password": PASSWORD})
    api.request("POST", "/api/v1/collections", {"name": "photos"}, user)
    for path, data in ENTRIES.items():
        api.request("PUT", f"/api/v1/collections/photos/data?path={path}", data, user)
    api.request("POST", "/api/v1/collections/photos/commit", {}, user)
    api.request("POST", "/api/v1/collections/photos/shares", {"path": "2024/a.txt"}, user)
    unfinished = api.request("POST", "/api/v1/collections/photos/uploads", {"path": "unfinished"}, user)["id"]
    api.request("PUT", f"/api/v1/collections/photos/uploads/{unfinished}/parts/1?path=unfinished", b"part", user)
    s3_key = api.request("POST", "/api/v1/s3/keys", {}, user)
    s3 = S3(addresses["s3"], s3_key["accessKey"], s3_key["secretKey"])
    s3("PUT", "/backups").expect(200)
    s3("PUT", "/backups/object", b"an object", {"x-amz-meta-colour": "blue"}).expect(200)
    block = api.request("POST", "/api/v1/blocks", b"pinned by the service", user)["cid"]
    service_pin = api.request("POST", "/pinning/pins", {"cid": block, "name": "service"}, user, raw=True)
    return {"token": token, "s3": s3_key, "invitation": api.post("/api/v1/invitations")["code"],
            "estuary": Estuary(api.base, token).add("note.txt", b"through Estuary")["estuaryId"],
            "kubo": json.loads(kubo(addresses, token, "add", b"through Kubo"))["Hash"],
            "servicePin": json.loads(service_pin)["requestid"], "block": block}


def fill_features(folder: pathlib.Path, addresses: Json, api: Api) -> Json:
    """Leaves no work in progress, so that the records are the same when the folder is opened again."""
    known = fill_account(addresses, api)
    write_tree(folder / "sources/survey", SURVEY)
    weir(api, "prep", "start", "--name", "survey", "--path", folder / "sources/survey", "--deal-size", "128KiB", "--watch")
    weir(api, "rep", "start", "--dataset-id", "survey", "--min-replicas", 2, "--watch")
    public = api.upload("site", {"index.html": b"<p>public</p>"})["cid"]
    weir(api, "public", "add", public)
    weir(api, "name", "key", "new", "blog")
    weir(api, "queue", "set", "tidy", "--kind", "offload", "--min-size", "1GiB")
    weir(api, "api", "providers.profile.change", "f01007", "--name", "seventh")
    eventually(lambda: service_pin_of(api, known)["status"] == "pinned", "the pin")
    eventually(lambda: all(c["state"] != "stored" for c in api.everything("/api/v1/contents") if c["use"] == "promise"), "buckets")
    weir(api, "bucket", "close", "global")
    eventually(lambda: all(c["state"] == "active" for c in api.everything("/api/v1/contents")
                           if c["owner"] == "alice" or c["cid"] == public), "the deals")
    return {**known, "public": public, "name": weir(api, "name", "publish", public, "--key", "blog")[0]["name"],
            "usedBytes": api.get("/api/v1/users/alice")["usedBytes"]}


def service_pin_of(api: Api, known: Json) -> Json:
    return json.loads(api.request("GET", f"/pinning/pins/{known['servicePin']}", None, bearer(known["token"]), raw=True))


def check_features(addresses: Json, api: Api, known: Json) -> None:
    def read(path: str) -> bytes:
        return api.request("GET", path, None, bearer(known["token"]), raw=True)

    for path, data in ENTRIES.items():
        check(read(f"/api/v1/collections/photos/data?path={path}") == data, f"the entry {path} differs")
    stored = S3(addresses["s3"], known["s3"]["accessKey"], known["s3"]["secretKey"])("GET", "/backups/object").expect(200)
    check(stored.body == b"an object" and stored.headers["x-amz-meta-colour"] == "blue", "the S3 object differs")
    check(read(f"/content/read/{known['estuary']}") == b"through Estuary", "Estuary's content differs")
    check(kubo(addresses, known["token"], f"cat?arg={known['kubo']}") == b"through Kubo", "Kubo's file differs")
    check(service_pin_of(api, known)["status"] == "pinned", "the pin of the pinning service is gone")
    check(read(f"/api/v1/blocks/{known['block']}") == b"pinned by the service", "the pinned block differs")
    for path, data in SURVEY.items():
        found = api.request("GET", "/api/v1/datasets/survey/data/" + path.replace(" ", "%20"), raw=True)
        check(found == data, f"the data set's file {path} differs")
    check(weir(api, "rep", "status", "survey")[0]["state"] == "completed", "the replication is not complete")
    check(weir(api, "name", "resolve", known["name"])[0]["path"] == f"/ipfs/{known['public']}", "the name differs")
    check(known["public"] in {root["cid"] for root in weir(api, "public", "ls")}, "the public root is gone")
    check(api.get("/api/v1/queue/jobs/tidy")["kind"] == "offload", "the job is gone")
    check(api.get("/api/v1/providers/f01007/profile")["name"] == "seventh", "the provider's profile is gone")
    check(api.get("/api/v1/users/alice")["usedBytes"] >= sum(map(len, ENTRIES.values())), "the user's usage is too low")


def check_credentials(api: Api, known: Json) -> None:
    """Uses up the invitation."""
    check(api.post("/api/v1/login", {"name": "alice", "password": PASSWORD})["token"], "the password does not work")
    registered = api.post("/api/v1/register", {"name": "bob", "password": PASSWORD, "invitation": known["invitation"]})
    check(registered["token"], "the invitation does not work")
