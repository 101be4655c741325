"""The copies that the release gate holds back."""
from support.harness import Api
from support.values import Json


def held(api: Api, kind: str) -> list[Json]:
    return [item for item in api.get("/api/v1/store/held")["items"] if item["kind"] == kind]


def read(api: Api, content: Json) -> bytes:
    return api.request("GET", f"/api/v1/contents/{content['id']}/data/", raw=True)
