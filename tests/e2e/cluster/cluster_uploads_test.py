#!/usr/bin/env python3
"""Any member continues an upload and a session that another has begun, as a proxy that spreads requests needs it."""
import http.client
import json
import pathlib
import urllib.parse
import urllib.request

from support.accounts.users import As, create
from support.checks import refused, same
from support.cluster.fixture import Cluster
from support.harness import DEADLINE, check, run_tests
from support.node.s3 import LARGE, S3_LISTENER, s3_client
from support.polling import eventually


def each_request_of_an_upload_goes_to_another_member(folder: pathlib.Path) -> None:
    with Cluster(folder, 3, *S3_LISTENER, "--metric-interval", "200ms", chain=False) as cluster:
        token, stranger = (create(cluster.leader().api, name).token for name in ("ann", "eve"))
        cluster.sync()
        a, b, c = (As(member.api, token) for member in cluster.members)
        eventually(lambda: all(m["state"] == "healthy" for each in cluster.members
                               for m in each.api.get("/api/v1/cluster/health")["members"]), "the members to see each other")

        upload = "/uploads/" + a.post("/api/v1/uploads", {"name": "tree"})["id"]
        b.request("PUT", f"/api/v1{upload}/files/large", LARGE)
        c.request("PUT", f"/api/v1{upload}/files/empty", b"")
        refused(404, As(c, stranger), "PUT", f"{upload}/files/foreign", b"x")
        content = c.post(f"/api/v1{upload}/commit", {})["id"]
        same(c.request("GET", f"/api/v1/contents/{content}/data/large", raw=True), LARGE)
        refused(404, b, "PUT", f"{upload}/files/late", b"x")

        a.post("/api/v1/collections", {"name": "films"})
        upload = "/collections/films/uploads/" + b.post("/api/v1/collections/films/uploads", {"path": "one"})["id"]
        broken = http.client.HTTPConnection(urllib.parse.urlparse(a.base).netloc, timeout=DEADLINE)
        broken.request("PUT", f"/api/v1{upload}/parts/3?path=one", LARGE,
                       {"Authorization": f"Bearer {token}", "Content-Length": 2 * len(LARGE)})
        broken.close()
        a.request("PUT", f"/api/v1{upload}/parts/1?path=one", LARGE)
        c.request("PUT", f"/api/v1{upload}/parts/2?path=one", b"end")
        same([each["path"] for each in c.get("/api/v1/collections/films/uploads")["items"]], ["one"])
        same([part["size"] for part in a.get(f"/api/v1{upload}", path="one")["parts"]], [len(LARGE), 3])
        c.post(f"/api/v1{upload}/complete?path=one", {"parts": 2})
        same(c.request("GET", "/api/v1/collections/films/data?path=one", raw=True), LARGE + b"end")

        key = a.post("/api/v1/s3/keys", {})
        first, second, third = (s3_client(member, key) for member in cluster.members)
        (two,) = third("POST", "/films/two", uploads="").expect(200).texts("UploadId")
        (left,) = first("POST", "/films/left", uploads="").expect(200).texts("UploadId")
        tags = [s3("PUT", "/films/two", data, partNumber=n, uploadId=two).expect(200).headers["etag"]
                for n, s3, data in ((1, first, LARGE), (2, second, b"end"))]
        damaged = first("PUT", "/films/two", b"x", {"x-amz-content-sha256": "0" * 64}, partNumber=3, uploadId=two)
        damaged.expect(400, "XAmzContentSHA256Mismatch")
        same(second("GET", "/films", uploads="").expect(200).texts("Upload/Key"), ["left", "two"])
        parts = "".join(f"<Part><PartNumber>{n}</PartNumber><ETag>{tag}</ETag></Part>" for n, tag in enumerate(tags, 1))
        second("POST", "/films/two", f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode(), uploadId=two).expect(200)
        same(first("GET", "/films/two").expect(200).body, LARGE + b"end")

        cluster.members[0].kill()
        cluster.leader()
        second("PUT", "/films/left", b"x", partNumber=1, uploadId=left).expect(404, "NoSuchUpload")
        same(third("GET", "/films", uploads="").expect(200).texts("Upload/Key"), [])


def a_session_holds_on_every_member(folder: pathlib.Path) -> None:
    with Cluster(folder, 2, chain=False) as cluster:
        a, b = cluster.members
        body = json.dumps({"token": create(a.api, "ann").token}).encode()
        with urllib.request.urlopen(urllib.request.Request(f"{a.api.base}/api/v1/session", body, {"Content-Type": "application/json"}),
                                    timeout=DEADLINE) as response:
            cookie = response.headers["Set-Cookie"].split(";")[0]
        session = b.api.request("GET", "/api/v1/session", headers={"Cookie": cookie, "X-Forwarded-For": "192.0.2.7"})
        check(session["owner"] == "ann", session)


if __name__ == "__main__":
    run_tests([each_request_of_an_upload_goes_to_another_member, a_session_holds_on_every_member])
