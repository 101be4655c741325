#!/usr/bin/env python3
"""New data leaves the deposit that stored data needs, and rent that waits for new copies does not block them."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.accounts.users import create
from support.checks import same
from support.contents.versions import Files
from support.harness import check, run_tests, weir
from support.values import Json, data_of
from support.warm.site import DAY, Site, warm_site

# At this price two copies of UNIT bytes cost about 1 USDFC a month, so the fees and the sets hardly count.
UNIT, TIB_PRICE, USDFC = 50_000, 11_000_000, 10**18


@contextlib.contextmanager
def expensive_site(folder: pathlib.Path, deposit: str = "100USDFC", *options: str) -> Iterator[Site]:
    with warm_site(folder, deposit, *options) as site:
        site.net.upgrade(tibPrice=f"{TIB_PRICE}USDFC")
        site.until(lambda: int(site.account()["tibPrice"]) == TIB_PRICE * USDFC, "the new price", 1)
        yield site


def put(files: Files, path: str, units: int) -> Json:
    return {"id": files.put(path, data_of(files.route + path, units * UNIT))["content"], "name": path}


def stored(site: Site, content: Json) -> Json:
    site.await_safe(content)
    return site.content(content)


def blocked(site: Site, content: Json, reason: str) -> Json:
    site.until(lambda: reason in site.content(content)["problem"]["message"] or site.content(content)["deals"], "the plan", 5)
    check(not site.content(content)["deals"], f"{content['name']} has copies")
    return content


def delete(site: Site, files: Files, content: Json, path: str) -> None:
    files.delete(path)
    site.until(lambda: site.api.get(f"/api/v1/pieces/{content['pieces'][0]}")["state"] == "retired", "the retired piece", 1)


def set_budget(site: Site, amount: float, *options: str) -> str:
    """Returns the words by which a refusal shows that it was made with this budget of the node."""
    weir(site.api, "warm", "budget", f"{amount}USDFC", *options)
    return f"budget of {amount} USDFC"


def await_rent_below(site: Site, amount: float) -> None:
    site.until(lambda: int(site.account()["rent"]) < amount * USDFC, "the rent to fall", 60)


def new_data_leaves_a_months_rent_and_a_replacement_may_use_it(folder: pathlib.Path) -> None:
    with expensive_site(folder, "9USDFC", "--auto-deposit") as site:
        files = Files(site.api, copies=2)
        old = stored(site, put(files, "old", 4))
        new = blocked(site, put(files, "new", 4), "a month's rent for what is stored")
        lost = site.copies(old)[0]
        site.net.set(site.holder(lost), silent="on")
        site.until(lambda: len(site.content(old)["deals"]) > 2, "the replacement", 120)
        same(site.content(new)["deals"], [])
        set_budget(site, 100)  # from now on the node deposits what its wallet has
        site.await_safe(old, new)


def the_deposit_keeps_no_month_for_a_held_deletion(folder: pathlib.Path) -> None:
    with expensive_site(folder, "17USDFC") as site:
        files = Files(site.api, copies=2)
        old = stored(site, put(files, "old", 8))
        new = blocked(site, put(files, "new", 2), "a month's rent")
        delete(site, files, old, "old")
        site.await_safe(new)
        await_rent_below(site, 3)


def a_held_deletion_makes_room_only_if_all_its_writes_fit(folder: pathlib.Path) -> None:
    with expensive_site(folder) as site:
        files, other = Files(site.api, copies=2), Files(site.api, "other", copies=2)
        old = stored(site, put(files, "old", 6))
        reason = set_budget(site, 3.4)
        awaited = [blocked(site, put(files, path, 2), reason) for path in ("a", "b")]
        unrelated = blocked(site, put(other, "unrelated", 2), reason)
        delete(site, files, old, "old")
        later = blocked(site, put(files, "later", 2), reason)
        reason = set_budget(site, 3.5)
        for content in (*awaited, unrelated, later):
            blocked(site, content, reason)
        set_budget(site, 4.7)
        site.await_safe(*awaited)
        await_rent_below(site, 4.7)
        same([site.content(content)["deals"] for content in (unrelated, later)], [[], []])


def an_overwrite_fits_the_budgets_of_the_node_and_the_user(folder: pathlib.Path) -> None:
    with expensive_site(folder) as site:
        files = Files(create(site.api, "ann"), copies=2)
        stored(site, put(files, "disk", 4))
        set_budget(site, 4.5, "--owner", "ann")
        reason = set_budget(site, 4.5)
        blocked(site, put(files, "disk", 12), reason)
        site.await_safe(put(files, "disk", 3))
        await_rent_below(site, 3.5)


def repacked_data_that_shares_a_piece_with_new_data_fits(folder: pathlib.Path) -> None:
    with expensive_site(folder) as site:
        ann = create(site.api, "ann")
        ann.post("/api/v1/buckets", {"name": "pairs", "maxCount": 2, "every": 300 * DAY})

        def add(name: str, units: int) -> Json:
            return ann.upload(name, {"": data_of(name, units * UNIT)}, bucket="pairs")
        kept, dropped = add("kept", 1), add("dropped", 6)
        site.await_safe(kept, dropped)
        set_budget(site, 7.5)
        set_budget(site, 7.5, "--owner", "ann")
        new = add("new", 1)  # it waits in the bucket for the repacked content
        site.remove(dropped)
        site.until(lambda: site.content(new)["pieces"], "the repacking", DAY // 4)
        check(stored(site, new)["pieces"][0] in site.content(kept)["pieces"], "the contents share no piece")
        await_rent_below(site, 3)


def a_held_deletion_allows_two_catalog_parts_beyond_the_budget(folder: pathlib.Path) -> None:
    with warm_site(folder, "10USDFC", "--catalog") as site:
        def write_part(name: str) -> None:
            Files(site.api, name, copies=2)
            weir(site.api, "catalog", "write")

        def await_catalog() -> None:
            site.until(lambda: site.api.get("/api/v1/catalog")["upToDate"], "the catalog")

        def await_refusal() -> None:
            site.until(lambda: any(reason in piece["problem"]["message"] and piece["cid"] not in site.content(new)["pieces"]
                                   for piece in site.api.everything("/api/v1/pieces")), "the refusal")
        files = Files(site.api, copies=2)
        old = stored(site, put(files, "old", 1))
        reason = set_budget(site, 0.01)
        new = blocked(site, put(files, "new", 1), reason)
        write_part("one")
        await_refusal()
        delete(site, files, old, "old")
        site.until(lambda: len(site.rented()) == 4, "the first part")
        write_part("two")
        await_catalog()
        write_part("three")
        await_refusal()
        site.net.advance(14 * DAY)
        await_catalog()


if __name__ == "__main__":
    run_tests([new_data_leaves_a_months_rent_and_a_replacement_may_use_it, the_deposit_keeps_no_month_for_a_held_deletion,
               a_held_deletion_makes_room_only_if_all_its_writes_fit, an_overwrite_fits_the_budgets_of_the_node_and_the_user,
               repacked_data_that_shares_a_piece_with_new_data_fits, a_held_deletion_allows_two_catalog_parts_beyond_the_budget])
