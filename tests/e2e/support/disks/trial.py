"""One trial of the damage sweep: damage a copy of the template, use the node, and follow its advice until it is healthy."""
import http.client
import json
import pathlib
import random
import shutil
import time
import urllib.error
from collections.abc import Callable

from support.disks.faults import Fault, apply_damage, damages_of
from support.disks.steps import Operator, Step, next_step
from support.disks.template import LISTINGS, StoredFile, Template, listing, secrets
from support.harness import DEADLINE, Failure, check, check_no_invariant_violated
from support.polling import eventually

FRAME_HEADER = 40  # The length and the CID before a block in a CAR. Without them the block cannot be recognized.
HEALING_SECONDS = DEADLINE / 8


class Trial:
    def __init__(self, template: Template, folder: pathlib.Path, kind: str, damage: str, seed: int) -> None:
        self.template, self.folder, self.data = template, folder, folder / "node"
        source = random.Random(seed)
        check(kind in template.kinds, f"the template has no {kind}, but {list(template.kinds)}")
        original = source.choice([path for path in template.kinds[kind] if damage in damages_of(path)])
        self.file = original.relative_to(template.folder)
        template.copy_to(self.data)
        fault = apply_damage(self.data / self.file, damage, source, template.shim, folder / "bad-file")
        self.description = f"seed {seed}, {self.file} ({original.stat().st_size} bytes), {damage} at {fault.destroyed.start}"
        self.hit = [file for file in template.files if self.is_hit(file, original, fault)]
        self.operator = Operator(template, self.data, fault.environment)
        self.steps: list[Step] = []
        self.history: list[str] = []
        self.lost: list[StoredFile] = []

    def is_hit(self, file: StoredFile, original: pathlib.Path, fault: Fault) -> bool:
        at = original.read_bytes().find(file.data) if self.file.parts[0] in ("blocks", "pieces") else -1
        return at >= 0 and fault.destroyed.start < at + len(file.data) and fault.destroyed.stop > at - FRAME_HEADER

    def may_be_lost(self, file: StoredFile) -> bool:
        return file in self.hit and not file.has_deals

    def check_intact_copies_remain(self) -> None:
        """Looks at the disk, because a provider's copy would hide the deletion from a reader."""
        def missing() -> list[str]:
            stored = [path.read_bytes() for part in ("blocks", "pieces") for path in (self.data / part).rglob("*") if path.is_file()]
            return [file.name for file in self.template.files if file not in self.hit and not any(file.data in each for each in stored)]
        # A running node can move a block between two reads of this scan.
        gone = eventually(lambda: [missing() and missing()], "a scan during which no file is deleted")[0]
        check(not gone, f"the intact copy of {gone} was deleted")

    def expect(self, what: str, read: Callable[[], object], expected: object) -> str:
        """Returns the error of a read that fails. One that succeeds must be right."""
        try:
            found = read()
        except urllib.error.HTTPError as refusal:
            return f"{what}: {refusal.read().decode(errors='replace')}\n"
        except (http.client.IncompleteRead, ConnectionError) as interruption:
            return f"{what}: {type(interruption).__name__}\n"
        check(found == expected, f"{what} succeeded with a wrong result of length {len(found)}, not {len(expected)}")
        return ""

    def read_everything(self) -> str:
        api, template, errors = self.operator.api, self.template, ""
        for route in LISTINGS:
            errors += self.expect(f"GET {route}", lambda route=route: listing(api, route), template.listings[route])
        errors += self.expect("the keys", lambda: secrets(api, template.address), template.secrets)
        self.lost = []
        for file in template.files:
            error = self.expect(file.name, lambda file=file: api.request("GET", "/api/v1" + file.route, raw=True), file.data)
            if error and self.may_be_lost(file):
                self.lost.append(file)
            else:
                errors += error
        return errors + self.download_collection()

    def download_collection(self) -> str:
        target = self.folder / "photos"
        shutil.rmtree(target, ignore_errors=True)
        error = self.operator.run("get", "photos", "-o", target)
        expected = {file.name: file.data for file in self.template.files if file.name.startswith("photos/")}
        found = {f"photos/{path.name}": path.read_bytes() for path in target.glob("*")}
        check(error or found == expected, f"`weir get` succeeded with {len(found)} of {len(expected)} files, or with wrong bytes")
        return "" if any(file.name in expected for file in self.lost) else error

    def check_store(self) -> str:
        """Returns the output of `store check` unless it reports the lost files and nothing else."""
        output = self.operator.run("store", "check")
        if not self.lost:
            return output
        if not output:
            return f"`store check` does not report the loss of {[file.name for file in self.lost]}.\n"
        try:
            report = self.operator.api.post("/api/v1/store/check")
        except urllib.error.HTTPError:
            return output
        lost = {file.id for file in self.lost}
        named = {item["cid"] if item["cid"] in lost else item["content"] for item in report["missing"]}
        is_exact = named == lost and not (report["records"] or report["files"] or (report["seed"] or {}).get("message"))
        return "" if is_exact else f"{output}It should name only {[file.name for file in self.lost]}.\n"

    def alarms(self) -> str:
        conditions = self.operator.api.get("/api/v1/conditions")["items"]
        expected = ("data-lost", "data-at-risk", "data-failed") if self.lost else ()
        return "".join(json.dumps(item) + "\n" for item in conditions if item["severity"] == "serious" and item["code"] not in expected)

    def observe(self) -> str:
        """Uses the node, and returns what it complains of."""
        if refusal := self.operator.start():
            self.check_intact_copies_remain()
            return refusal
        complaint = self.read_everything() + self.operator.run("store", "gc")
        self.check_intact_copies_remain()
        return complaint + self.check_store() + self.alarms()

    def heal(self) -> None:
        output, deadline = "", time.monotonic() + HEALING_SECONDS
        while complaint := self.observe():
            # The output of the last step comes first, as for a user who has just read it.
            if step := next_step(output, self.steps) or next_step(complaint, self.steps):
                self.history += [complaint, f"-> {step.name}", output := step.run(self.operator)]
                self.steps.append(step)
                deadline = time.monotonic() + HEALING_SECONDS
            else:
                check(time.monotonic() < deadline, f"it neither heals nor names a further step: {complaint[:1500]}")
                time.sleep(0.2)

    def run(self) -> str:
        """Returns what went wrong, or nothing."""
        try:
            self.heal()
            self.operator.stop()
            self.check_intact_copies_remain()
            check_no_invariant_violated(self.folder)
        except (Failure, OSError, http.client.HTTPException) as problem:
            status = self.operator.node.child and self.operator.node.child.poll()
            ended = f" (the node ended with status {status})" if self.operator.api and status is not None else ""
            return "\n".join([f"{problem}{ended}", *(f"    {line[:300]}" for text in self.history for line in text.splitlines()[:4])])
        finally:
            self.operator.node.kill()
        return ""
