"""The model of the home node: ordinary days, with one of each kind of trouble between them."""
import contextlib
import http.client
import math
import os
import pathlib
import shutil
import urllib.error

from support.harness import Failure, check, weir
from support.model.copies import commitment_of
from support.model.home_costs import DESTROYED
from support.model.home_promises import NAME, rule
from support.model.home_setup import OVERSIZED, Crashed
from support.model.home_source import LARGE, Tree, tree_of
from support.model.home_user import REPAIR_TIME, SAFE_TIME, HomeUser
from support.model.lasting_ways import COPIES
from support.model.progress import DETECTION_TIME
from support.model.timeline import DAY, HOUR
from support.polling import eventually
from support.values import MIB

DAYS = int(os.environ.get("WEIR_MODEL_DAYS", "2"))
REPACKING_TIME = 45 * DAY  # the stretches of a run that was lost expire after 30
# At this price the rent of a MiB soon outweighs the fees of repacking, as that of many GiB does at the real one.
HIGH_PRICE, REAL_PRICE = "1000000USDFC", "2.5USDFC"
PACKING_POINTS = ("piece.before_record", "bucket.complete", "piece.after_record")
STRETCH_POINTS = ("stretch.before_commit", "stretch.after_commit", "stretch.before_file", "stretch.after_file")


class HomeRun(HomeUser):
    """`run` shuffles the events, each of which has at least one night."""
    faulty_provider = ""  # the one that alone has had a silent loss

    def ordinary_day(self) -> None:
        end = self.home.now + DAY
        for _ in range(self.random.choice((1, 1, 1, 2, 3))):
            self.night(self.source.change)
            self.pass_time(HOUR)
        self.tidy()
        self.pass_time(end - self.home.now)
        with rule("versions"):
            self.promises.check_versions(is_calm=True)
        if self.random.random() < 0.4:
            self.settle()

    def kill(self) -> None:
        """Hits the run, the packing or the transfers."""
        self.begin_night(self.source.change_small_files, self.source.change_large_file)
        self.home.start()
        self.request_run()
        if (delay := self.random.choice((None, 0, 2, 10))) is not None:
            self.await_run()
            self.pass_time(delay)
            self.tidy()
        self.restart_after(f"a kill, {delay} epochs after the run")

    def restart_after(self, fault: str) -> None:
        self.log(fault)
        self.costs.may_upload_again = True
        self.home.stop(kill=True)
        self.home.start()
        self.home.await_idle()
        self.request_run()
        self.await_run()

    def crash(self) -> None:
        """A night without new bytes packs nothing, so this one edits the largest file."""
        path = max(self.source.large_files(), key=lambda path: path.stat().st_size)
        has_stretches = self.home.setup.has_small_disk and path.stat().st_size >= OVERSIZED
        point = self.random.choice(PACKING_POINTS + (STRETCH_POINTS if has_stretches else ()))
        self.begin_night(lambda: self.source.edit_page(path))
        try:
            self.home.start(WEIR_CRASH_AT=point)
            self.request_run()
            self.home.until(lambda: False, f"the crash at {point}", SAFE_TIME, 4 * HOUR)
        except (Crashed, Failure, OSError, http.client.HTTPException):  # a request can fail before the process has ended
            with contextlib.suppress(Crashed):
                eventually(self.home.check_running, f"the crash at {point}")
        self.restart_after(f"a crash at {point}")

    def outage(self) -> None:
        """A holder of a large file neither answers nor proves, and a page changes. The holder returns, or is gone for good."""
        path = self.pick_large_file()
        self.tidy()
        provider = self.dice.choice(sorted(self.costs.rented()[commitment_of(self.pieces_of(path)[-1])])).parts[-3]
        self.trouble = "an outage of one provider"
        self.log(f"{provider} is down")
        self.home.network.warm.set(provider, offline="on", silent="on")
        self.pass_time(DAY)
        with rule("safe against the truth"):
            self.home.until(lambda: self.home.get(f"/collections/{NAME}")["verdict"] != "safe", "another verdict", SAFE_TIME)
        self.night(lambda: self.source.edit_page(path))
        self.pass_time(DAY)
        # A lost piece is needed until its files have all their copies elsewhere. And the node forgets a provider's earlier
        # failure only after ten real seconds of uptime, which it seldom has here.
        states = {piece["state"] for piece in self.home.api.everything("/api/v1/pieces") if piece["cid"] in self.promises.destroyed}
        if states <= {"retired"} and provider != self.faulty_provider:
            self.promises.check_all_clear()
        if self.random.random() < 0.7:
            self.log(f"{provider} is back")
            self.home.network.warm.set(provider, offline="off", silent="off")
        else:
            self.costs.may_upload_again, self.has_replaced_copies = True, True
        self.settle()

    def silent_loss(self) -> None:
        """One or both providers of a piece go on proving it, and return other bytes. In half of the losses, a file in it changes next."""
        path, promises = self.pick_large_file(), self.promises
        hits_both, is_edited = self.random.random() < 0.75, self.random.random() < 0.5
        contents = self.safe_contents()
        piece = self.dice.choice(self.pieces_of(path) if is_edited else sorted({piece for each in contents for piece in each["pieces"]}))
        contents = [content for content in contents if piece in content["pieces"]]
        for content in contents:  # a local file would repair the copies
            if content["local"]:
                self.offload_content(content)
        self.pass_time(HOUR)
        is_lost = hits_both and not self.home.get(f"/pieces/{piece}")["local"]
        everywhere = [file for (_, each), file in self.costs.provider_files().items() if each == commitment_of(piece)]
        files = everywhere if is_lost else self.costs.rented()[commitment_of(piece)][:1]
        self.log(f"{piece} is destroyed at {[file.parts[-3] for file in files]}")
        for file in files:
            file.write_bytes(b"\xff" * file.stat().st_size)
        self.trouble, self.costs.may_upload_again = "a silent loss", True
        promises.read.clear()
        if is_lost:
            promises.destroyed.add(piece)
            self.costs.allow(sum(content["size"] for content in contents))
            self.store_again(path if is_edited else None)
        else:
            self.faulty_provider = files[0].parts[-3]
            self.await_replacement(piece, files[0], path if is_edited else None)
        self.settle()

    def await_replacement(self, piece: str, destroyed: pathlib.Path, edited: pathlib.Path | None) -> None:
        def is_replaced() -> bool:
            files = self.costs.rented().get(commitment_of(piece), [])
            return len(files) >= COPIES and (destroyed not in files or not destroyed.read_bytes().startswith(DESTROYED))

        if edited:
            self.night(lambda: self.source.edit_page(edited))
        with rule("no progress"):
            self.home.until(is_replaced, "a new copy", DETECTION_TIME + REPAIR_TIME, DAY)

    def store_again(self, edited: pathlib.Path | None) -> None:
        """The node notices the loss, and the next run makes the present files safe again."""
        if edited:
            self.build_on_loss(edited)
        self.await_notice()
        self.night()
        self.await_safe()
        if self.dice.random() < 0.5:
            self.remove_damaged_versions()

    def build_on_loss(self, path: pathlib.Path) -> None:
        """A version that is made after the loss never becomes safe in the lost piece."""
        self.costs.allow(path.stat().st_size)
        self.night(lambda: self.source.edit_page(path))
        for _ in self.home.passing(3 * DAY):
            content = self.promises.content_at(path)
            if content["verdict"] == "safe" and self.promises.is_damaged(content):
                return self.expect(False, f"safe against the truth: {path.name} has become safe in the lost piece")

    def await_notice(self) -> None:
        damaged = self.promises.damaged_versions
        with rule("safe against the truth"):
            self.home.until(lambda: all(each["verdict"] != "safe" for each in damaged()), "the loss to be noticed", DETECTION_TIME, DAY)
            self.promises.check_versions(is_calm=False)
        self.promises.check_alarm()
        with rule("no progress"):
            self.home.until(lambda: all(each.get("needsSource") for each in damaged() if each["latest"]), "the files to need their source",
                            REPAIR_TIME, DAY)

    def remove_damaged_versions(self) -> None:
        """The alarm for lost data would hide every other."""
        self.log("remove the damaged versions")
        for version in self.promises.damaged_versions():
            check(not version["latest"], f"{version} was not stored again")
            self.remove_version(version)

    def continue_from_recovery(self, safe_versions: set[str]) -> None:
        """The restored night stays safe, and the later ones are gone for good."""
        self.log("the node is lost")
        self.costs.may_upload_again = True
        self.promises.read.clear()
        kept = {version["content"] for version in self.promises.versions()}
        with rule("recovery"):
            report = self.home.replace_nodes()
            shutil.rmtree(self.source.top)
            self.source.top = self.home.cluster.folder / f"source{self.home.generation}"
            number = self.promises.download(self.home.cluster.members[0], self.source.top, report)
            self.promises.check_recovered_versions(safe_versions)
        self.source.begin_day()
        restored, later = tree_of(self.source.top), [night.tree for night in self.nights[math.floor(number) + 1:]]
        replaced = {path: file for path, file in restored.items() if any(tree.get(path) != file for tree in later)}
        refilled = {path for tree in later for path, file in tree.items() if file}
        for folder in sorted((path for path, file in restored.items() if not file), reverse=True):
            if any(path.startswith(f"{folder}/") for path in refilled) and not any((self.source.top / folder).iterdir()):
                (self.source.top / folder).rmdir()  # a run would take it for a disk that is not mounted
        self.costs.allow(self.source.cost(replaced, {}))  # the files of later nights can be the present ones
        weir(self.home.api, "resume")
        self.calm_since = self.home.now
        self.note_night(f"restored from night {number}")
        self.request_run()
        self.await_run()
        self.remove_lost_versions(kept, later)

    def remove_lost_versions(self, kept: set[str], later: list[Tree]) -> None:
        """The catalog can name versions that were pruned since, and files of later nights that no provider had yet."""
        for version, content in self.promises.contents():
            if not version["latest"] and content["id"] not in kept and content["created"] < self.nights[-1].since_ms:
                self.remove_version(version)
            elif version["verdict"] == "lost" and not content["pieces"]:
                is_late = any((file := tree.get(version["path"])) and file.size == version["size"] for tree in later)
                check(is_late or self.promises.destroyed, f"recovery: {version} is lost")
                self.remove_version(version)

    def lose_node(self) -> None:
        """During a run, or at some time after it."""
        if self.promises.destroyed:
            self.write_catalog()
        self.begin_night(self.source.change)
        self.home.start()
        self.request_run()
        if delay := self.random.choice((0, 2, 10, HOUR, 7 * HOUR, DAY)):
            self.await_run()
            self.pass_time(delay)
        self.continue_from_recovery(set())

    def write_catalog(self) -> None:
        """Only the catalog says that an old version has moved to the pieces of a newer one."""
        weir(self.home.api, "catalog", "write")
        self.pass_time(2 * DAY)

    def lose_safe_node(self) -> None:
        if self.promises.destroyed:
            self.write_catalog()
        self.continue_from_recovery(self.settle())

    def prune_all(self) -> None:
        """A small edit shares its piece with files that are then deleted. Without old versions, the rent is that of the present files."""
        path = self.pick_large_file()
        self.night(lambda: self.source.edit_page(path), self.source.download)
        self.night(self.source.delete_downloads)
        self.settle()
        self.log("remove all old versions")
        for version in self.promises.versions():
            if not version["latest"]:
                self.remove_version(version)
        files = [path.read_bytes() for path in self.source.top.rglob("*") if path.is_file()]
        self.home.network.warm.upgrade(tibPrice=HIGH_PRICE)
        end = self.home.now + REPACKING_TIME
        while (needless := self.costs.needless_rent(files)) and self.home.now < end:
            self.pass_time(3 * DAY, DAY)
        self.expect(not needless, f"rent after pruning: {needless}")
        self.home.network.warm.upgrade(tibPrice=REAL_PRICE)
        self.pass_time(2 * DAY)
        self.costs.allow(sum(map(len, files)))  # repacking moves each byte at most once
        self.settle()

    # The run

    def first_night(self) -> None:
        sizes = (LARGE + self.random.randrange(MIB), OVERSIZED if self.home.setup.has_small_disk else LARGE + MIB)
        self.night(*(lambda size=size: self.source.add_large(size) for size in sizes))
        stretches = self.home.api.everything("/api/v1/contents", state="removed")
        check(any(each["name"].startswith("Stretch of") for each in stretches) == self.home.setup.has_small_disk, "no stretch was stored")
        self.settle()

    def run(self) -> None:
        events = [self.kill, self.crash, self.outage, self.silent_loss, self.lose_node, self.prune_all, *DAYS * [self.ordinary_day]]
        self.random.shuffle(events)
        try:
            for event in (self.first_night, *events, self.lose_safe_node, self.settle):
                self.log(f"-- {event.__name__}")
                event()
            check(not self.violations, "; ".join(self.violations))
        except (Failure, OSError, KeyError, http.client.HTTPException) as failure:
            body = failure.read().decode(errors="replace") if isinstance(failure, urllib.error.HTTPError) else ""
            report = "\n".join([f"{failure} {body}", *self.history, self.describe()])
            raise Failure(report).with_traceback(failure.__traceback__) from failure
