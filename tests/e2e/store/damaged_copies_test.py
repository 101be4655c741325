#!/usr/bin/env python3
"""A node whose only copy of some data is damaged or gone."""
import contextlib
import random
import shutil

from support.clients.s3 import S3
from support.cluster.fixture import Cluster
from support.contents.site_backup import DATA, take_backup
from support.harness import check, devnet_node, run_tests, weir, write_tree
from support.model.site import Site
from support.polling import eventually


def entry_verdict(site, collection):
    return site.api.get(f"/api/v1/collections/{collection}/entry?path=a")["verdict"]


def an_upload_replaces_a_damaged_block_that_this_process_wrote(folder):
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        site.s3("PUT", "/bucket/first", DATA).expect(200)
        check(site.flip_bit(DATA), "the bytes are not on the disk")
        site.s3("PUT", "/bucket/second", DATA).expect(200)
        for name in ("first", "second"):
            check(site.s3("GET", f"/bucket/{name}").expect(200).body == DATA, f"{name} differs")


def a_download_ends_before_a_damaged_block(folder):
    """The block is so far in that it is prefetched into a buffer that an earlier block has used."""
    data, damaged_at = random.Random(2).randbytes(32 << 20), 29 << 20
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        site.s3("PUT", "/bucket/large", data).expect(200)
        check(site.flip_bit(data[damaged_at:]), "the bytes are not on the disk")
        s3, received = S3(site.addresses["s3"], site.s3_key["accessKey"], site.s3_key["secretKey"]), bytearray()
        with contextlib.closing(s3.connection), contextlib.suppress(ConnectionResetError):
            s3.connection.request("GET", s3.presign("GET", "/bucket/large"))
            response = s3.connection.getresponse()
            while part := response.read1(1 << 20):
                received += part
        check(0 < len(received) <= damaged_at and data.startswith(received), f"{len(received)} bytes came, or wrong ones")


def the_check_passes_once_a_lost_content_is_removed(folder):
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        site.s3("PUT", "/bucket/lost", DATA[:4000]).expect(200)
        for number in range(8):
            site.s3("PUT", f"/bucket/{number}", random.Random(number + 2).randbytes(100_000)).expect(200)
        weir(site.api, "store", "gc")  # after this count, the pack is compacted only when half of it is unused
        check(site.flip_bit(DATA), "the bytes are not on the disk")
        check(not site.api.post("/api/v1/store/check", {"repair": True})["whole"], "the check misses the damage")
        site.s3("DELETE", "/bucket/lost").expect(204)
        eventually(lambda: site.api.post("/api/v1/store/check", {})["whole"], "the check to pass")


def a_content_in_a_damaged_piece_without_deals_is_lost(folder):
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        site.api.request("PUT", "/api/v1/deal-making", {"enabled": False})
        damaged, intact = (site.api.upload(name, {"a": data})["id"] for name, data in (("x", DATA), ("y", DATA[::-1])))
        path = f"/api/v1/contents/{damaged}"
        eventually(lambda: site.api.get(f"/api/v1/contents/{intact}")["state"] == "in_bucket", "the bucket")
        weir(site.api, "bucket", "close", "global")
        eventually(lambda: site.api.get(path)["state"] == "packed" and not list(site.node.folder.glob("blocks/??/*")), "the piece")
        check(site.flip_bit(DATA), "the bytes are not on the disk")
        site.node.restart()
        site.api.post("/api/v1/store/check", {"repair": True})
        site.api.request("PUT", "/api/v1/deal-making", {"enabled": True})
        eventually(lambda: site.api.get(path)["verdict"] == "lost", "the verdict")
        check(site.api.get(f"/api/v1/contents/{intact}")["verdict"] != "lost", "the intact content is called lost")


def sync_and_a_folder_job_store_lost_files_again(folder):
    with Cluster(folder, 0) as cluster:
        site = Site(cluster, 1)
        write_tree(folder / "photos", {"a": DATA})
        write_tree(site.source, {"a": DATA[::-1]})
        weir(site.api, "sync", folder / "photos", "photos")
        weir(site.api, "queue", "set", "inbox", "--kind", "folder", "--source", site.source, "--target", "inbox")
        eventually(lambda: entry_verdict(site, "inbox"), "the folder job")
        backup = take_backup(site)
        site.node.stop()
        shutil.rmtree(site.node.folder)
        weir(None, "store", "restore", backup, "--data", site.node.folder)
        site.node.restart()
        eventually(lambda: entry_verdict(site, "photos") == "lost", "the verdict")
        weir(site.api, "sync", folder / "photos", "photos")
        weir(site.api, "queue", "run", "inbox")
        for name, data in (("photos", DATA), ("inbox", DATA[::-1])):
            eventually(lambda name=name: entry_verdict(site, name) != "lost", f"{name} to be stored again")
            check(site.api.request("GET", f"/api/v1/collections/{name}/data?path=a", raw=True) == data, f"{name} differs")


def an_encrypted_piece_is_joined_from_copies_with_damage_close_together(folder):
    data = random.Random(3).randbytes(3 << 20)
    write_tree(folder, {"file": data})
    with devnet_node(folder, "--encrypt", "--bucket-size", "1MiB") as (_, api, _):
        weir(api, "add", folder / "file", "--copies", 2)
        weir(api, "status", "file", "--wait")
        weir(api, "offload", "file")
        eventually(lambda: not list(folder.glob("node/pieces/*.plain")), "the deletion of the piece")
        [piece] = api.everything("/api/v1/pieces")
        for copy, offset in zip(folder.glob(f"node/devnet/**/pieces/{piece['cid']}"), (300_000, 1_500_000), strict=True):
            with copy.open("r+b") as file:
                file.seek(offset)
                file.write(bytes(100))
        weir(api, "restore", "file")
        weir(api, "get", "file", "--from", "local", "-o", folder / "back")
        check((folder / "back").read_bytes() == data, "the file differs")


if __name__ == "__main__":
    run_tests([an_upload_replaces_a_damaged_block_that_this_process_wrote, the_check_passes_once_a_lost_content_is_removed,
               a_content_in_a_damaged_piece_without_deals_is_lost, sync_and_a_folder_job_store_lost_files_again,
               a_download_ends_before_a_damaged_block, an_encrypted_piece_is_joined_from_copies_with_damage_close_together])
