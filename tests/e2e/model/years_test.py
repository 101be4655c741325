#!/usr/bin/env python3
"""Years of a node in minutes: contents come and go while providers fail, and the devnet's clock is advanced.

After each quarter: every content has the copies that it was promised or says what is next, its bytes come back, no
provider is paid twice for a piece, and the journal and the memory have not grown by what is no news.

usage: years_test.py [--quarters N] [--seed S]
"""
import argparse
import collections
import pathlib
import random
import re
import sys

from support.harness import Api, Process, check, scratch, weir

FAULTS = ["refuse=not today", "never-publish=on", "never-seal=on", "wrong-commp=on", "hang=on", "disconnect=on",
          "corrupt-retrieval=on", "short-retrieval=on", "retrieval=garbage", "offline=on", "lose-answer=on", "answer=garbage"]
MONTH = "30d"
DAYS, WEEKS, PROVIDERS = 90, 13, 8  # of a quarter, and of the devnet
MOST_MEMORY = 300  # MiB


class Years:
    def __init__(self, folder, seed):
        self.random = random.Random(seed)
        self.data = folder / "node"
        self.data.mkdir()
        self.node = Process("node", self.data, [
            "node", "--data", self.data, "--devnet", "--api", "127.0.0.1:0", "--gateway", "127.0.0.1:0",
            "--pieces", "127.0.0.1:0"])
        self.contents = {}  # id: files
        self.added = 0
        self.faulty = set()
        self.revision = self.deals = self.downloads = 0
        self.start()

    def start(self):
        self.node.start()
        check(self.node.wait_ready(), f"the node ended: {self.node.tail()}")
        self.api = Api(self.node.addresses["api"])

    def restart(self):
        self.node.stop()
        self.start()

    # what happens in a quarter

    def add(self, count):
        for _ in range(count):
            name = f"c{self.added}"
            self.added += 1
            size = self.random.choice([500, 20_000, 200_000, 900_000])
            files = {f"f{i}": self.random.randbytes(size) for i in range(self.random.randint(1, 4))}
            self.contents[self.api.upload(name, files)["id"]] = files

    def remove(self):
        if len(self.contents) > 3:
            victim = self.random.choice(list(self.contents))
            self.contents.pop(victim)
            self.api.request("DELETE", f"/api/v1/contents/{victim}")

    def offload(self, share):
        for who in self.contents:
            look = self.api.get(f"/api/v1/contents/{who}")
            if look["local"] and look["state"] == "active" and self.random.random() < share:
                self.api.post(f"/api/v1/contents/{who}/offload")

    def fail_a_provider(self):
        who = f"f0100{self.random.randrange(8)}"
        fault = self.random.choice(FAULTS)
        self.faulty.add((who, fault.split("=")[0]))
        weir(self.api, "devnet", "set", who, fault)
        return f"{who} {fault}"

    def slash_a_provider(self):
        who = f"f0100{self.random.randrange(8)}"
        weir(self.api, "devnet", "set", who, f"slash-at={self.api.get('/api/v1/devnet')['head'] + 2880}")
        return f"{who} slashed"

    def heal(self):
        for who, key in self.faulty:
            weir(self.api, "devnet", "set", who, f"{key}=off")
        self.faulty.clear()

    def advance(self, by):
        weir(self.api, "devnet", "advance", by)

    def quarter(self, number):
        self.add(self.random.randint(1, 4))
        if number % 3 == 2:
            self.remove()
        said = [self.fail_a_provider() for _ in range(self.random.randint(0, 2))]
        if self.random.random() < 0.3:
            said.append(self.slash_a_provider())
        self.advance(MONTH)
        self.offload(0.4)
        if self.random.random() < 0.5:
            self.restart()
        self.advance(MONTH)
        self.heal()
        self.advance(MONTH)
        return ", ".join(said)

    # what must hold

    def promises(self):
        for who in self.contents:
            look = self.api.get(f"/api/v1/contents/{who}")
            active = {d["provider"] for d in look["deals"] if d["state"] == "active"}
            if len(active) < look["copies"]:
                why = self.api.get(f"/api/v1/contents/{who}/explain")
                check(why["next"], f"{len(active)} of {look['copies']} copies, and nothing is next: {why}")

    def bytes_back(self):
        for who, files in self.contents.items():
            for path, data in files.items():
                got = self.api.request("GET", f"/api/v1/contents/{who}/data/{path}", raw=True)
                check(got == data, f"{who}/{path} is not what was added")

    def max_revisions(self):
        """What the work of the quarter accounts for. A commit at each tick or each hour exceeds it many times."""
        deals = list(self.api.everything("/api/v1/deals"))
        downloads = sum(p["retrievalsOk"] + p["retrievalsFailed"] for p in self.api.everything("/api/v1/providers"))
        new_deals, self.deals = len(deals) - self.deals, len(deals)
        new_downloads, self.downloads = downloads - self.downloads, downloads
        pieces = len({d["piece"] for d in deals})
        asks = PROVIDERS * (WEEKS + 1)  # recorded once a week
        # A round of checks is one commit. Each provider is checked daily, and three pieces cover all of them. Each
        # piece is checked weekly, and daily for ten days after each of a quarter's two faults.
        checks = min(pieces, 3) * DAYS + pieces * (WEEKS + 2 * 10)
        # A deal: intent, escrow, five states and its byte count. The rest: uploads, offloads, faults and a restart.
        return asks + checks + 10 * new_deals + new_downloads + 50

    def growth(self):
        status = pathlib.Path(f"/proc/{self.node.child.pid}/status").read_text()
        memory = int(re.search(r"VmRSS:\s+(\d+)", status)[1]) // 1024
        now = self.api.get("/api/v1/node")["revision"]
        before, self.revision = self.revision, now
        limit = self.max_revisions()
        check(now - before <= limit, f"{now - before} revisions in a quarter; its work accounts for {limit}")
        check(memory < MOST_MEMORY, f"the node has {memory} MiB of memory")
        return f"{now - before} of at most {limit} revisions, {memory} MiB"

    def paid_once(self):
        """At most one living deal of a piece with a provider, but for one that is being renewed."""
        living = collections.defaultdict(list)
        for deal in self.api.everything("/api/v1/deals", state="active"):
            living[deal["piece"], deal["provider"]].append(deal)
        for (piece, provider), deals in living.items():
            check(len(deals) == 1 or (len(deals) == 2 and any(d["replaces"] for d in deals)),
                  f"{provider} has {len(deals)} deals of {piece}: {deals}")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--quarters", type=int, default=12)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with scratch() as folder:
        years = Years(folder, options.seed)
        try:
            for number in range(options.quarters):
                said = years.quarter(number)
                years.promises()
                years.paid_once()
                years.bytes_back()
                print(f"ok   quarter {number}: {len(years.contents)} contents, {years.growth()}; {said}", flush=True)
            years.node.stop()
        finally:
            years.node.kill()


if __name__ == "__main__":
    sys.exit(main())
