#!/usr/bin/env python3
"""Writing encrypted pieces: every way in, the choices, the keys, and moving plain data into encrypted pieces."""
import base64
import contextlib
import json
import pathlib
from collections.abc import Iterator

from support.accounts.users import create
from support.checks import failure
from support.clients.estuary import Estuary, form
from support.clients.ffs_tenant import COLD, Tenant
from support.clients.ffs_tenant import refused as refused_call
from support.clients.s3 import S3
from support.cluster.fixture import Cluster
from support.contents.encryption import (add, await_active, close_buckets, content_of, decrypt_with_age, download, export_identities,
                                         piece_of, read_from_provider, replace_seed, secret, store)
from support.harness import CRASHED, Api, Watch, check, devnet_node, run_tests, weir, write_tree
from support.ipfs import ipld
from support.node.faults import event, refused, run_weir
from support.polling import eventually
from support.values import Json


def check_nothing_leaks(api: Api, contents: list[Json]) -> None:
    pieces = {piece_of(api, content)["cid"]: piece_of(api, content) for content in contents}
    labels = [deal["label"] for cid in pieces for deal in api.everything("/api/v1/deals", piece=cid)]
    exposed = b"".join(download(api, piece) for piece in pieces.values()) + " ".join(labels).encode()
    check(all(piece["encrypted"] for piece in pieces.values()), f"a piece is plain: {pieces}")
    check(b"age-encryption.org/v1" in exposed and b"marker of" not in exposed, "a provider has plain bytes")
    for content in contents:
        text = content["cid"][1:].upper()
        digest = base64.b32decode(text + "=" * (-len(text) % 8))[-32:]
        check(digest not in exposed and content["cid"].encode() not in exposed, f"the CID of {content['name']} leaks")
        check(len(content["name"]) < 6 or content["name"].encode() not in exposed, f"the name {content['name']} leaks")


@contextlib.contextmanager
def crashing_node(folder: pathlib.Path, point: str, *options: str) -> Iterator[tuple[Api, Watch]]:
    with devnet_node(folder, *options, WEIR_CRASH_AT=point) as (node, api, watch):
        yield api, watch
        check(node.wait_exit() == CRASHED, f"the node did not pass {point}: {node.tail()}")


def every_way_in_is_encrypted_and_age_opens_the_piece(folder: pathlib.Path) -> None:
    tree = {"private-folder/private-file": secret("tree", 1_300_000), "other": secret("other")}
    write_tree(folder / "private-tree", tree)
    write_tree(folder / "synced", {"synced-file": secret("sync")})
    with devnet_node(folder, "--encrypt", "--s3", "127.0.0.1:0") as (node, api, _):
        added = weir(api, "add", folder / "private-tree", "--copies", 1)[0]
        weir(api, "sync", folder / "synced", "files")
        key = api.post("/api/v1/s3/keys")
        S3(node.addresses["s3"], key["accessKey"], key["secretKey"])("PUT", "/files/s3-object", secret("s3")).expect(200)
        Estuary(api.base, create(api, "alice").token).add("estuary-file", secret("estuary"))
        block = api.request("POST", "/api/v1/blocks", secret("fetched"))["cid"]
        weir(api, "add", f"/ipfs/{block}", "--name", "fetched-block")
        store(api, *api.everything("/api/v1/contents"))
        tenant = Tenant(api)
        tenant.done(tenant.push(tenant.stage(secret("tenant"), "tenant-file"), COLD))
        contents = list(api.everything("/api/v1/contents"))
        check(len(contents) == 6, f"the contents are {contents}")
        check_nothing_leaks(api, contents)
        check(b"private-folder" not in download(api, piece_of(api, added)), "a path leaks")
        check(not list((folder / "node/pieces").glob("*.piece")), "ciphertext is stored locally")

        refused(api, "--yes", "key", "export", status=2)
        plain = decrypt_with_age(folder, download(api, piece_of(api, added)), export_identities(api))
        weir(None, "car", "extract", plain, "--root", added["cid"], "-o", folder / "extracted")
        for path, data in tree.items():
            check((folder / "extracted" / path).read_bytes() == data, f"{path} differs")
        check(export_identities(api).split()[-1] not in node.log.read_text(), "the identity is in the log")
        refused(api, "encrypted", "piece", "prove", added["id"])


def the_nearest_choice_decides_and_the_kinds_never_mix(folder: pathlib.Path) -> None:
    write_tree(folder / "in", {name: secret(name) for name in ("flagged", "public")})
    with devnet_node(folder) as (_, api, _):
        weir(api, "bucket", "create", "vault", "--encrypt")
        weir(api, "sync", folder / "in", "files", "--encrypt", "--exclude", "public", "--exclude", "flagged")
        api.request("PUT", "/api/v1/collections/files/data?path=entry", secret("entry"))
        entry = content_of(api, {"id": api.get("/api/v1/collections/files/entry?path=entry")["content"]})
        encrypted = [entry, add(api, "in-vault", bucket="vault"), weir(api, "add", folder / "in/flagged", "--encrypt")[0]]
        plain = [add(api, "default"), add(api, "opted-out", bucket="vault", encryption="off"),
                 weir(api, "add", folder / "in/public", "--bucket", "vault", "--public")[0]]
        store(api, *encrypted, *plain)
        check_nothing_leaks(api, encrypted)
        for content in plain:
            check(secret(content["name"]) in download(api, piece_of(api, content)), f"{content['name']} is not plain")
        for flags in (("--encrypt", "--no-encrypt"), ("--encrypt", "--public")):
            refused(api, "--encrypt", "add", folder / "in/public", *flags, status=2)

        # The same bytes reuse only a piece of their own kind.
        write_tree(folder / "in", {"default": secret("default")})
        done = run_weir("add", folder / "in/default", "--encrypt", "--copies", 1, "--json", "--api", api.base)
        check("already hold the same data unencrypted" in done.stderr, f"there is no warning: {done}")
        now_encrypted, now_plain = json.loads(done.stdout), add(api, "again", secret("in-vault"))
        twin = add(api, "twin", secret("in-vault"), encryption="on")
        store(api, now_encrypted, now_plain, twin)
        check_nothing_leaks(api, [now_encrypted])
        check(not piece_of(api, now_plain)["encrypted"], "a plain content is in an encrypted piece")
        check(piece_of(api, twin)["cid"] == piece_of(api, encrypted[1])["cid"], "an encrypted twin is paid for twice")

        alice = create(api, "alice")
        estuary = Estuary(api.base, alice.token)
        uuid = alice.post("/api/v1/collections", {"name": "hers", "encryption": "on"})["id"].encode()
        late = estuary.send("POST /content/add", **form(("data", secret("late"), "late"), ("coluuid", uuid)))
        check(late[0] == 400, f"a file that came before its encrypted collection was taken: {late}")
        estuary("POST /content/add", **form(("coluuid", uuid), ("data", secret("early"), "early")))
        check(api.get("/api/v1/contents", q="early")["items"][0]["encryption"] == "on", "the collection's choice is lost")


def the_setting_is_kept_and_covers_what_already_waits(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, watch):
        waiting = add(api, "waiting")
        watch.wait_for(event("content.assigned", waiting["id"]))
    with devnet_node(folder, "--encrypt") as (_, api, watch):
        watch.wait_for(event("archive.changed", "encrypt"))
    with devnet_node(folder) as (_, api, watch):
        check(weir(api, "encryption")[0]["encrypt"], "the setting is lost without the flag")
        store(api, waiting)
        check_nothing_leaks(api, [waiting])
        promised = add(api, "promised")
        watch.wait_for(event("content.assigned", promised["id"]))
    with devnet_node(folder, "--no-encrypt") as (_, api, _):
        eventually(lambda: not weir(api, "encryption")[0]["encrypt"], "the new setting")
        plain = add(api, "plain")
        store(api, promised, plain)
        check([piece_of(api, c)["encrypted"] for c in (promised, plain)] == [True, False], "the kinds are wrong")


def nine_tenths_cost_one_piece_and_a_large_file_is_split(folder: pathlib.Path) -> None:
    with devnet_node(folder, "--encrypt", "--max-piece", "2MiB") as (_, api, _):
        fitting = add(api, "fitting", secret("fitting", 2 ** 20 * 9 // 10))
        estimate = api.get("/api/v1/estimate", cid=fitting["cid"])
        store(api, fitting)
        check(piece_of(api, fitting)["paddedSize"] == estimate["paddedSize"] == 2 ** 20, f"the estimate is {estimate}")
        large = add(api, "large", secret("large", 3_300_000))
        store(api, large)
        check(len(content_of(api, large)["placements"]) > 1, "the file is not split")
        check(read_from_provider(api, large) == secret("large", 3_300_000), "the file differs")


def one_upload_is_encrypted_on_a_node_that_does_not_encrypt(folder: pathlib.Path) -> None:
    with Cluster(folder, 1, "--no-encrypt", "--no-catalog", chain=False) as cluster:
        api = cluster.members[0].api
        content = add(api, "early", encryption="on")
        close_buckets(api, [content])
        eventually(lambda: content_of(api, content)["placements"], "the piece")
        check(piece_of(api, content)["encrypted"], "the piece is plain")


def a_crash_before_the_record_leaves_no_files(folder: pathlib.Path) -> None:
    def local_files() -> set[str]:
        return {path.name for path in (folder / "node/pieces").iterdir()}

    with crashing_node(folder, "piece.before_record", "--encrypt") as (api, _):
        content = add(api, "crashing")
        with contextlib.suppress(OSError):
            close_buckets(api, [content])
    check({name.split(".")[1] for name in local_files()} == {"plain", "cids", "new"}, f"the files are {local_files()}")
    with devnet_node(folder) as (_, api, _):
        await_active(api, [content])
        check_nothing_leaks(api, [content])
        cid = piece_of(api, content)["cid"]
        eventually(lambda: local_files() == {f"{cid}.plain", f"{cid}.cids"}, "the removal of the first try")


def the_new_seed_opens_what_the_old_one_encrypted(folder: pathlib.Path) -> None:
    with crashing_node(folder, "seed.retired", "--encrypt") as (api, _):
        old = add(api, "old-data")
        store(api, old)
        old_identities = export_identities(api)
        replace_seed(api)
    with devnet_node(folder) as (_, api, _):
        check(export_identities(api) == old_identities, "the interrupted replacement changed the identities")
        check(replace_seed(api).returncode == 0, "the seed was not replaced")
        new = add(api, "new-data")
        store(api, new)
        identities = export_identities(api)
        check(identities.count("AGE-SECRET-KEY-1") == 2 and identities.endswith(old_identities), "an identity is missing")
        for content in (old, new):
            data = secret(content["name"])
            check(read_from_provider(api, content) == data, f"{content['name']} differs")
            plain = decrypt_with_age(folder, download(api, piece_of(api, content)), identities)
            check(data in plain.read_bytes(), f"age does not find {content['name']}")


def a_tenant_cannot_make_deals_for_the_encrypted_data_of_others(folder: pathlib.Path) -> None:
    with devnet_node(folder) as (_, api, _):
        content = api.upload("secret-folder", {"inner": secret("inner")}, copies=1, encryption="on")
        inner = weir(api, "ls", content["cid"])[0]["cid"]
        tenant, absent = Tenant(api), ipld.text(ipld.block(ipld.RAW, b"absent")[0])
        for packed in (False, True):
            errors = {json.dumps(tenant.failed(tenant.push(cid, COLD, override=True), "not-found")["err"]).replace(cid, "CID")
                      for cid in (content["cid"], inner, absent)}
            check(len(errors) == 1, f"the errors tell which data the node has: {errors}")
            if not packed:
                store(api, content)
        deal = content_of(api, content)["deals"][0]
        for cid in (piece_of(api, content)["root"], content["cid"], absent):
            refused_call("forbidden", tenant.push, cid, COLD, override=True, importDeals=[str(deal["id"])])
        check(len(api.get("/api/v1/pieces")["items"]) == 1, "the tenant has a piece")

        api.post("/api/v1/wallets/seed/show", {"yes": True})
        encrypted, on = tenant.stage(secret("own")), {**COLD, "cold": {"enabled": True, "encryption": "on"}}
        tenant.done(tenant.push(encrypted, on))
        check_nothing_leaks(api, api.get("/api/v1/contents", cid=encrypted)["items"])
        tenant.done(tenant.push(tenant.stage(secret("inner")), COLD, override=True))  # it has these bytes itself
        refused_call("precondition", tenant.push, inner, on, override=True)


def reencrypt_shows_the_cost_and_then_moves_the_data(folder: pathlib.Path) -> None:
    write_tree(folder / "photos", {name: secret(name) for name in ("first-photo", "second-photo")})
    with crashing_node(folder, "reencrypt.moved") as (api, _):
        weir(api, "sync", folder / "photos", "photos")
        photos, neighbour = list(api.everything("/api/v1/contents")), add(api, "neighbour", copies=6)
        store(api, *photos, neighbour)
        plain, end = piece_of(api, neighbour), max(deal["end"] for deal in api.everything("/api/v1/deals"))
        plan = weir(api, "reencrypt", "photos")[0]
        check((plan["contents"], plan["plainUntil"], plan["sharedPieces"]) == (2, end, [plain["cid"]]), f"{plan}")
        check(plan["estimate"]["pieces"] == 1 and len(api.get("/api/v1/pieces")["items"]) == 1, f"{plan}")
        text = weir(api, "reencrypt", "photos", json_lines=False)
        check("cost" in text and "remain with providers until 20" in text and "It is renewed" in text, text)
        check(failure(lambda: create(api, "bob").post("/api/v1/contents/reencrypt", {"names": [neighbour["id"]]})),
              "a user can select another owner's content")
        run_weir("reencrypt", "photos", "--yes", "--api", api.base)
    with devnet_node(folder) as (_, api, watch):
        await_active(api, photos)
        check_nothing_leaks(api, photos)
        check(piece_of(api, photos[0])["paddedSize"] == plan["estimate"]["paddedSize"], "the estimate was wrong")
        check(piece_of(api, neighbour)["state"] == "placed", "the neighbour has lost its piece")

        offloaded, packed = add(api, "offloaded"), add(api, "packed")
        store(api, offloaded, packed)
        weir(api, "offload", offloaded["id"])
        unpacked = add(api, "unpacked")
        done = weir(api, "reencrypt", "--all", "--yes", expect=1)[0]
        check(done["done"] == 3 and [each["id"] for each in done["skipped"]] == [offloaded["id"]], f"{done}")
        store(api, unpacked)
        await_active(api, [neighbour, packed])
        check_nothing_leaks(api, [neighbour, packed, unpacked])
        eventually(lambda: api.get(f"/api/v1/pieces/{plain['cid']}")["state"] == "retired", "the plain piece to be retired")
        eventually(lambda: not (folder / f"node/pieces/{plain['cid']}.piece").exists(), "the removal of the plain file")
        for content in (*photos, neighbour, packed):
            local = api.request("GET", f"/api/v1/contents/{content['id']}/data/?from=local", raw=True)
            check(local == read_from_provider(api, content) == secret(content["name"]), f"{content['name']} differs")
        check(not any(e["kind"] == "content.degraded" for _, e in watch.events()), "a content was without its copies")


def a_cluster_encrypts_through_a_follower_and_under_a_new_leader(folder: pathlib.Path) -> None:
    with Cluster(folder, 2) as cluster:
        cluster.fund()
        first, follower = cluster.leader(), cluster.followers()[0]
        plain = add(follower.api, "was-plain")
        store(follower.api, plain)
        check(weir(follower.api, "reencrypt", "was-plain", "--yes")[0]["done"] == 1, "the content was not moved")
        await_active(follower.api, [plain])
        check(replace_seed(follower.api).returncode == 0, "the seed was not replaced")
        identities = export_identities(follower.api)
        weir(first.api, "cluster", "transfer", follower.id)
        weir(first.api, "bucket", "create", "vault", "--encrypt")
        later = add(first.api, "later", bucket="vault")
        store(first.api, later)
        check(export_identities(first.api) == identities, "the new leader has other identities")
        for content in (plain, later):
            check(piece_of(first.api, content)["encrypted"], f"{content['name']} is plain")
            for member in cluster.members:
                check(read_from_provider(member.api, content) == secret(content["name"]), f"{content['name']} differs")


if __name__ == "__main__":
    run_tests([every_way_in_is_encrypted_and_age_opens_the_piece, the_nearest_choice_decides_and_the_kinds_never_mix,
               the_setting_is_kept_and_covers_what_already_waits, nine_tenths_cost_one_piece_and_a_large_file_is_split,
               one_upload_is_encrypted_on_a_node_that_does_not_encrypt, a_crash_before_the_record_leaves_no_files,
               the_new_seed_opens_what_the_old_one_encrypted, a_tenant_cannot_make_deals_for_the_encrypted_data_of_others,
               reencrypt_shows_the_cost_and_then_moves_the_data,
               a_cluster_encrypts_through_a_follower_and_under_a_new_leader])
