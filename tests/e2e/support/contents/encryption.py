"""Storing marked contents, and reading their encrypted pieces as an outsider would."""
import pathlib
import random
import shutil
import subprocess
import urllib.request

from support.harness import DEADLINE, WEIR, Api, Skipped, weir, write_tree
from support.polling import eventually
from support.values import Json

OTHER_WORDS = " ".join(["zoo"] * 23 + ["vote"])


def secret(name: str, size: int = 3000) -> bytes:
    return f"marker of {name}:".encode() + random.Random(name).randbytes(size)


def add(api: Api, name: str, data: bytes | None = None, **options: object) -> Json:
    return api.upload(name, {"": data or secret(name)}, **{"copies": 1, **options})


def content_of(api: Api, content: Json) -> Json:
    return api.get(f"/api/v1/contents/{content['id']}")


def piece_of(api: Api, content: Json) -> Json:
    return api.get(f"/api/v1/pieces/{content_of(api, content)['placements'][0]['piece']}")


def close_buckets(api: Api, contents: list[Json]) -> None:
    for content in contents:
        eventually(lambda content=content: content_of(api, content)["bucket"], "the bucket")
    for bucket in {content_of(api, content)["bucket"] for content in contents}:
        api.post(f"/api/v1/buckets/{bucket}/close")


def await_active(api: Api, contents: list[Json]) -> None:
    """Waits for the deals of each content's present piece."""
    for content in contents:
        eventually(lambda content=content: content_of(api, content)["state"] == "active"
                   and piece_of(api, content)["state"] == "placed", f"the deals of {content['name']}")


def store(api: Api, *contents: Json) -> None:
    close_buckets(api, list(contents))
    await_active(api, list(contents))


def download(api: Api, piece: Json) -> bytes:
    """The piece as its provider gives it to anyone."""
    deal = api.get("/api/v1/deals", piece=piece["cid"], state="active")["items"][0]
    _, _, host, _, port, *_ = api.get(f"/api/v1/providers/{deal['provider']}")["multiaddrs"][0].split("/")
    with urllib.request.urlopen(f"http://{host}:{port}/piece/{piece['cid']}", timeout=DEADLINE) as response:
        return response.read()


def read_from_provider(api: Api, content: Json) -> bytes:
    return api.request("GET", f"/api/v1/contents/{content['id']}/data/?from=provider", raw=True)


def decrypt_with_age(folder: pathlib.Path, piece: bytes, identities: str) -> pathlib.Path:
    """Returns the plain CAR."""
    if not shutil.which("age"):
        raise Skipped("age is not installed")
    work = folder / "decrypted"
    shutil.rmtree(work, ignore_errors=True)
    write_tree(work, {"x.piece": piece, "identity.txt": identities.encode()})
    weir(None, "car", "extract", work / "x.piece", "-o", work / "x.age")
    subprocess.run(["age", "-d", "-i", work / "identity.txt", "-o", work / "plain.car", work / "x.age"], check=True)
    return work / "plain.car"


def export_identities(api: Api) -> str:
    return weir(api, "key", "export", "--yes", json_lines=False)


def replace_seed(api: Api) -> subprocess.CompletedProcess[str]:
    return subprocess.run([WEIR, "wallet", "restore", "--replace", "--addresses", "1", "--api", api.base],
                          input=OTHER_WORDS, text=True, capture_output=True, timeout=DEADLINE, check=False)
