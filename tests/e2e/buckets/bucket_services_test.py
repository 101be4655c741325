#!/usr/bin/env python3
"""The services of buckets: how a failure is reported, and which buckets are the node's."""
import pathlib

from support.checks import problem_of
from support.harness import check, devnet_node, run_tests, weir
from support.polling import eventually
from support.warm.site import WARM, Site


def the_doctor_names_a_bucket_that_cannot_be_packed(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (node, api, _):
        def services() -> dict[str, str]:
            return next(one for one in weir(api, "doctor") if one["name"] == "services")
        site, pieces = Site(api), node.folder / "pieces"
        content = site.add("file")
        pieces.rmdir()
        pieces.write_text("not a folder")
        site.close_bucket(content)
        bucket = site.content(content)["bucket"]
        eventually(lambda: api.get(f"/api/v1/buckets/{bucket}")["problem"]["message"], "the bucket's problem")
        report = services()
        check(report["status"] == "warning", f"{report}")
        check(all(word in report["detail"] for word in ("bucket_processor", bucket, "pieces")), f"{report}")
        pieces.unlink()
        pieces.mkdir()
        eventually(lambda: api.get(f"/api/v1/buckets/{bucket}")["state"] == "complete", "the retry")
        eventually(lambda: services()["status"] != "warning", "the warning to end")


def a_user_cannot_create_or_change_the_buckets_of_the_node(folder: pathlib.Path) -> None:
    with devnet_node(folder, *WARM) as (_, api, _):
        token = {"Authorization": "Bearer " + api.post("/api/v1/users", {"name": "ann"})["token"]}

        def refusal(method: str, path: str, body: object = None) -> str:
            return problem_of(lambda: api.request(method, path, body, token))["code"]
        for name in ("storage/market", "storage/warm", "storage/other"):
            check(refusal("POST", "/api/v1/buckets", {"name": name}) == "invalid-argument", name)
        api.request("POST", "/api/v1/collections", {"name": "files", "storage": "market"}, token)
        api.request("PUT", "/api/v1/collections/files/data?path=a", b"data", token)
        bucket = eventually(lambda: api.get("/api/v1/buckets", name="storage/market")["items"], "the node's bucket")[0]
        route = f"/api/v1/buckets/{bucket['id']}"
        check([refusal("POST", f"{route}/close"), refusal("DELETE", route)] == ["forbidden"] * 2, "a user changed the bucket")
        check(api.post(f"{route}/close")["ready"] == "closed", "the operator cannot close it")


if __name__ == "__main__":
    run_tests([the_doctor_names_a_bucket_that_cannot_be_packed, a_user_cannot_create_or_change_the_buckets_of_the_node])
