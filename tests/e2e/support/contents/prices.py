"""A node on the devnet's `real` profile with Curio's proportions at a smaller scale, and what it has paid."""
import contextlib
import pathlib
import random
from collections.abc import Iterable, Iterator

from support.harness import Api, Process, check, devnet_node, weir, write_tree
from support.polling import eventually
from support.values import Json

PROVIDERS = [f"f0100{number}" for number in range(8)]


def restart(node: Process, api: Api, **environment: str) -> None:
    node.stop()
    node.start(**environment)
    check(node.wait_ready(), node.tail())
    api.base = node.addresses["api"]


@contextlib.contextmanager
def scaled_node(folder: pathlib.Path, bucket_size: int, *options: object) -> Iterator[tuple[Process, Api]]:
    """As with the defaults, providers take pieces of a bucket's size and of twice that."""
    sizes = ["--bucket-size", f"{bucket_size}B", "--max-piece", 2 * bucket_size]
    with devnet_node(folder, "--devnet-profile", "real", *map(str, [*sizes, *options])) as (node, api, watch):
        for provider in PROVIDERS:
            weir(api, "devnet", "set", provider, f"min-piece={bucket_size}")
        watch.close()
        restart(node, api)  # it asks again at its start
        eventually(lambda: api.get("/api/v1/estimate", size=1)["paddedSize"] == bucket_size, "the new asks")
        yield node, api


def write_photos(folder: pathlib.Path, sizes: Iterable[int], seed: int = 1) -> int:
    noise = random.Random(seed)
    photos = {f"{number // 100:03}/{number:05}.jpg": noise.randbytes(size) for number, size in enumerate(sizes)}
    write_tree(folder, photos)
    return sum(map(len, photos.values()))


def close_global(api: Api) -> None:
    eventually(lambda: not api.get("/api/v1/contents", state="stored")["items"], "the buckets")
    eventually(lambda: all(api.post(f"/api/v1/buckets/{b['id']}/close", {}) for b in api.everything("/api/v1/buckets", state="open")),
               "the close")


def await_safe(api: Api, seconds: float | None = None) -> None:
    def is_safe() -> bool:
        summary = api.get("/api/v1/summary")
        total = summary["contents"]
        return summary["safe"]["count"] == (total["count"] if isinstance(total, dict) else total)
    eventually(is_safe, "the copies", *([seconds] if seconds else []), interval=0.2)


def paid_deals(api: Api) -> list[Json]:
    return [deal for deal in api.everything("/api/v1/deals") if deal["state"] not in ("rejected", "failed")]


def price_of(deals: Iterable[Json]) -> int:
    return sum(int(deal["pricePerEpoch"]) * (deal["end"] - deal["start"]) for deal in deals)
