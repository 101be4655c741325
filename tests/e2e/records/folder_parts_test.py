#!/usr/bin/env python3
"""A data folder that lacks a part, a disk that turns read-only, and the files that `store check` reads beside the stores."""
import os
import pathlib
import shutil
import subprocess

from support.cluster.fixture import Cluster
from support.disks.faults import read_only_environment
from support.harness import DEADLINE, WEIR, Api, Process, check, run_tests, weir, write_tree
from support.node.faults import answer, run_weir, small_disk
from support.node.files import flip_bits
from support.node.processes import LISTENERS
from support.polling import eventually
from support.values import data_of

FILES = {"small": data_of("small"), "loose": data_of("loose", 100_000)}


class Node(Process):
    def __init__(self, folder: pathlib.Path, *options: object, environment: dict[str, str] | None = None) -> None:
        super().__init__("node", folder / "node", ["node", *(options or ("--data", folder / "node")), *LISTENERS], environment)

    def __enter__(self) -> Api:
        check(self.start().wait_ready(), f"the node ended: {self.tail()}")
        return Api(self.addresses["api"])

    def __exit__(self, *_: object) -> None:
        self.stop()

    def check_refusal(self, *words: str) -> None:
        self.log.unlink(missing_ok=True)
        has_started = self.start().wait_ready()
        self.kill()
        check(not has_started and all(word in self.tail() for word in words), f"the start should name {words}: {self.tail()}")

    def store(self, *arguments: object, expect: int = 0) -> dict:
        return weir(None, "store", *arguments, "--data", self.folder, expect=expect)[0]


def check_readable(api: Api, content: dict) -> None:
    for name, data in FILES.items():
        check(api.request("GET", f"/api/v1/contents/{content['id']}/data/{name}", raw=True) == data, f"{name} differs")


def a_missing_part_stops_the_start_until_it_is_back(folder: pathlib.Path) -> None:
    node = Node(folder)
    with node as api:
        content = api.upload("tree", FILES)
    for part in ("records", "blocks"):
        (path := node.folder / part).rename(folder / "away")
        node.check_refusal(f"`{part}`", "--repair")
        check(f"`{part}`" in run_weir("store", "check", "--data", node.folder).stderr and not path.exists(), "the check creates it")
        (path / "lost+found").mkdir(parents=True)
        node.check_refusal(f"`{part}`")
        shutil.rmtree(path)
        (folder / "away").rename(path)
    with node as api:
        check_readable(api, content)
    shutil.rmtree(node.folder / "blocks")
    check([loss["kind"] for loss in node.store("check", "--repair", expect=1)["lost"]] == ["folder"], "the loss is not reported")
    with node as api:
        check_readable(api, api.upload("again", FILES))


def unmounted_pieces_stop_the_start(folder: pathlib.Path) -> None:
    node = Node(folder)
    node.folder.mkdir()
    with small_disk(folder, 4) as disk:
        (node.folder / "pieces").symlink_to(disk)
        with node:
            pass
        with node:
            pass
    node.check_refusal("`pieces`", "Mount its disk")


def piece_files_that_return_are_used_again(folder: pathlib.Path) -> None:
    node = Node(folder)
    with node as api:
        weir(api, "bucket", "create", "one")
        route = "/api/v1/contents/" + (content := api.upload("tree", FILES, bucket="one"))["id"]
        eventually(lambda: api.get(route)["bucket"], "the bucket")
        weir(api, "bucket", "close", "one")
        eventually(lambda: not any(node.folder.glob("blocks/*/*.data")), "the piece to be the only copy")
    (node.folder / "pieces").rename(folder / "away")
    with node as api:
        weir(api, "store", "check", "--repair", expect=1)
        eventually(lambda: not api.get("/api/v1/pieces")["items"][0]["local"], "the loss to be recorded")
        weir(api, "store", "gc")
    (folder / "away").replace(node.folder / "pieces")
    with node as api:
        eventually(lambda: api.get("/api/v1/pieces")["items"][0]["local"] and api.get(route)["local"], "the piece to be found")
        check_readable(api, content)


def a_repair_without_records_keeps_every_block(folder: pathlib.Path) -> None:
    node = Node(folder)
    with node as api:
        content = api.upload("tree", FILES)
    (node.folder / "parts").unlink()  # as in a folder of an older release
    (node.folder / "records").rename(folder / "away")
    node.check_refusal("`records`", "weir store restore")
    check("All records were lost" in node.store("check", "--repair", expect=1)["lost"][0]["message"], "the loss is not reported")
    for _ in range(2):
        with node as api:
            check(weir(api, "store", "gc")[0]["blocks"] == 0 and len(weir(api, "pin", "ls")) == 1, "the blocks are not pinned")
            check("payments-paused" in [item["code"] for item in api.get("/api/v1/conditions")["items"]], "the node may pay")
        shutil.rmtree(node.folder / "records/local")
    shutil.rmtree(node.folder / "records")
    (folder / "away").rename(node.folder / "records")
    with node as api:
        check_readable(api, content)


def records_that_open_empty_are_missing_too(folder: pathlib.Path) -> None:
    node = Node(folder)
    with node as api:
        content = api.upload("tree", FILES)
        weir(api, "queue", "run", "backup")
        backup = eventually(lambda: list(node.folder.glob("backups/*Z")), "the backup")[0]
    shutil.rmtree(node.folder / "records")
    (blank := folder / "blank").mkdir()
    (blank / "version").write_text("1\n")
    weir(None, "store", "check", "--data", blank)  # creates records without a transaction
    (blank / "records").rename(node.folder / "records")
    node.check_refusal("`records`", "weir store restore")
    node.store("restore", backup)
    with node as api:
        check_readable(api, content)


def the_configuration_of_init_creates_no_node(folder: pathlib.Path) -> None:
    home, config, data = dict(os.environ, HOME=str(folder), XDG_CONFIG_HOME=""), folder / ".config/weir/config.toml", folder / "node"
    (data / "lost+found").mkdir(parents=True)
    check((done := run_weir("init", "--network", "none", "--data", data, env=home)).returncode == 0, f"{done}")
    service = Node(folder, "--config", config)
    with service:
        pass
    data.rename(folder / "unmounted")
    service.check_refusal("weir init", "Mount its disk")
    check(not data.exists(), "the refused start has created the folder")
    (data / "lost+found").mkdir(parents=True)
    service.check_refusal("weir init")
    Node(folder, "--config", config, "--data", f"{data}/").check_refusal("weir init")
    config.write_text(f'data = "{data}"\nrequire-token = false\n')
    with service as api:
        check_readable(api, api.upload("tree", FILES))


def a_node_of_init_or_with_an_interval_scrubs(folder: pathlib.Path) -> None:
    home, config, data = dict(os.environ, HOME=str(folder), XDG_CONFIG_HOME=""), folder / ".config/weir/config.toml", folder / "node"
    done = run_weir("init", "--network", "devnet", "--storage", "market", "--budget", "none", "--data", data, env=home)
    check(done.returncode == 0, f"{done}")
    with Node(folder, "--config", config) as api:
        contents = [api.upload(name, {name: data_of(name, 100_000)}) for name in ("first", "second")]
    starts = ((("--config", config), {"WEIR_DEVNET_CLOCK_OFFSET": "8d"}), (("--data", data, "--devnet", "--scrub-interval", "1s"), {}))
    for content, (options, environment) in zip(contents, starts, strict=True):
        block = next(path for path in data.glob("blocks/*/*.data") if path.read_bytes() == data_of(content["name"], 100_000))
        block.write_bytes(b"damaged")
        with Node(folder, *options, environment=environment) as api:
            eventually(lambda id=content["id"]: api.get(f"/api/v1/contents/{id}")["problem"]["code"] == "corrupt", "the scrub's finding")


def a_first_start_that_was_killed_starts_again(folder: pathlib.Path) -> None:
    node = Node(folder)
    for count in range(1, 100):
        shutil.rmtree(node.folder, ignore_errors=True)
        has_started = node.start(WEIR_CRASH_AT=f"file.renamed:{count}").wait_ready()
        node.kill()
        if has_started:
            break
        with node:
            pass
    check(3 < count < 99, f"the first start wrote {count} files")


def a_read_only_disk_serves_reads_and_recovers(folder: pathlib.Path) -> None:
    flag = folder / "read-only"
    node = Node(folder, environment=read_only_environment(folder, folder / "node", flag))
    write_tree(folder / "source", FILES)
    writes = [("add", folder / "source"), ("sync", folder / "source", "later"), ("collection", "create", "new"), ("token", "new", "ann"),
              ("bucket", "create", "new"), ("name", "key", "new", "blog"), ("queue", "set", "gc", "--every", "1d"),
              ("user", "create", "bob"), ("ffs", "create", "tenant")]
    with node as api:
        content = api.upload("tree", FILES)
        weir(api, "sync", folder / "source", "photos")
        flag.touch()
        status, problem = answer(api, "POST", "/api/v1/collections", {"name": "first"})
        check(problem["code"] == "io" and "Read-only" in problem["detail"], f"{status} {problem}")
        for number, write in enumerate([*writes, ("rm", content["id"]), ("pin", "add", content["cid"])]):
            done = subprocess.run([WEIR, *write, "--api", api.base], capture_output=True, text=True, timeout=DEADLINE / 8, check=False)
            check(done.returncode == 1 and "Read-only" in done.stdout + done.stderr, f"{done}")
            weir(api, "get", "photos", "-o", folder / f"copy{number}")
        check_readable(api, content)
        check("disk-refuses-writes" in [item["code"] for item in api.get("/api/v1/conditions")["items"]], "there is no condition")
        flag.unlink()
        for write in writes:
            weir(api, *write)
        later = api.upload("later", {name: data[::-1] for name, data in FILES.items()})
        node.kill()
    flag.touch()
    node.check_refusal("read-only")
    flag.unlink()
    with node as api:
        check(api.request("GET", f"/api/v1/contents/{later['id']}/data/small", raw=True) == FILES["small"][::-1], "the write is lost")
        check(sorted(each["name"] for each in weir(api, "collection", "ls")) == ["later", "new", "photos"], "the collections differ")
        weir(api, "store", "check")


def a_wrong_bit_in_the_copy_of_the_pins_invents_no_pin(folder: pathlib.Path) -> None:
    node = Node(folder)
    with node as api:
        weir(api, "pin", "add", api.upload("tree", FILES)["cid"])
    intact = (node.folder / "pins").read_text()
    at = intact.index(" ") - 1  # in the CID
    (node.folder / "pins").write_text(intact[:at] + ("1" if intact[at] == "0" else "0") + intact[at + 1:])
    with node as api:
        check(len(weir(api, "pin", "ls")) == 1 and (node.folder / "pins").read_text() == intact, "the damage is not repaired")


def the_check_reads_the_files_of_a_member(folder: pathlib.Path) -> None:
    with Cluster(folder, 1) as cluster:
        member = cluster.members[0]
        address = cluster.fund()
        weir(member.api, "name", "key", "new", "blog")
        eventually(lambda: cluster.control.post("/devnet/advance", {"epochs": 500}) and (member.folder / "landmark").exists(), "a landmark")
        name_key = next(member.folder.glob("ipns/*.key")).relative_to(member.folder).as_posix()
        secret = next(i for i in range(100, 400) if (member.folder / "cluster/member").read_bytes()[i - 8:i + 8].isalnum())
        places = {"keys.key": 9, f"keys/{address}": 30, "swarm.key": 9, name_key: 9, "cluster/member": secret, "landmark": 30,
                  "blocks/SHARDING": 35}
        member.api.upload("tree", FILES)

        def check_each_file(*options: object) -> None:
            for name, offset in places.items():
                flip_bits(member.folder / name, offset)
                found = weir(None, "store", "check", *options, expect=1)[0]["files"]
                check([each["file"] for each in found] == [name] and found[0]["remedy"], f"{name}: {found}")
                flip_bits(member.folder / name, offset)
            weir(None, "store", "check", *options)
        check_each_file("--api", member.api.base)
        member.stop()
        del places["blocks/SHARDING"]  # the folder does not open then
        check_each_file("--data", member.folder)


if __name__ == "__main__":
    run_tests([a_missing_part_stops_the_start_until_it_is_back, unmounted_pieces_stop_the_start, piece_files_that_return_are_used_again,
               a_repair_without_records_keeps_every_block, records_that_open_empty_are_missing_too,
               a_node_of_init_or_with_an_interval_scrubs,
               the_configuration_of_init_creates_no_node, a_first_start_that_was_killed_starts_again,
               a_read_only_disk_serves_reads_and_recovers, a_wrong_bit_in_the_copy_of_the_pins_invents_no_pin,
               the_check_reads_the_files_of_a_member])
