#!/usr/bin/env python3
"""The backups of several users share one warm piece a day, and a user pays for the pieces that she asks for."""
import contextlib
import pathlib
from collections.abc import Iterator

from support.accounts.users import As, create
from support.harness import check, run_tests, weir, write_tree
from support.model.timeline import DAY, HOUR
from support.node.faults import run_weir
from support.node.set_up import with_fake_systemd
from support.polling import eventually
from support.values import data_of
from support.warm.days import Days, real_network

COPIES = 2


class Office(Days):
    def back_up(self, name: str, *words: str) -> None:
        home = self.cluster.folder / name
        done = run_weir("backup", home / "desk", "--from-here", *words, env=with_fake_systemd(home), cwd=home)
        check(done.returncode == 0, done)

    def add_laptop(self, name: str) -> As:
        user = create(self.node.api, name)
        write_tree(self.cluster.folder / name, {"desk/0": data_of(name)})
        self.back_up(name, "--api", user.base, "--token", user.post("/api/v1/users/me/keys", {"level": "append"})["token"])
        return user

    def additions(self) -> int:
        """Of one copy, as the chain has them."""
        return sum(len(each["pieces"]) for each in self.cluster.control.get("/devnet/warm")["sets"]) // COPIES

    def settle(self) -> None:
        def is_sending() -> bool:
            self.await_idle()
            return any(self.node.api.get("/api/v1/deals", state=state)["items"] for state in ("intended", "proposed"))
        eventually(lambda: self.advance(2) or not is_sending(), "the uploads")


def safe_run(user: As) -> int:
    return (user.get("/api/v1/collections/desk/safe-run")["safe"] or {"number": 0})["number"]


@contextlib.contextmanager
def office(folder: pathlib.Path) -> Iterator[Office]:
    with real_network(folder) as cluster:
        yield Office(cluster, cluster.node("node", "--encrypt", "--catalog", "--storage", "warm", "--warm-wait", "1d").restart())


def eight_laptops_share_one_piece_a_day(folder: pathlib.Path) -> None:
    names, days = [f"user{n}" for n in range(8)], 3
    with office(folder) as o:
        users, counts = [], []
        for day in range(1 + days):
            start = o.head
            for hour, name in enumerate(names):
                if day == 0:
                    users.append(o.add_laptop(name))
                else:
                    write_tree(folder / name, {"desk/0": data_of(f"{name} {day}", 20)})
                    o.back_up(name, "--once")
                o.settle()
                o.advance(start + (hour + 1) * HOUR - o.head)
            for quarter in (2, 3, 4):
                o.advance(start + quarter * DAY // 4 - o.head)
                o.settle()
            counts.append(o.additions())
        print(f"additions to each copy at the end of each day: {counts}")
        # A piece is due at each midnight, the first one included. It may go just before or just after the count.
        check(all(count - day in (1, 2) for day, count in enumerate(counts)), f"{counts}")
        eventually(lambda: o.advance(6 * HOUR) or o.settle() or {safe_run(user) for user in users} == {1 + days}, "the last runs")


def a_flush_counts_against_the_users_budget(folder: pathlib.Path) -> None:
    with office(folder) as o:
        ann, api = o.add_laptop("ann"), o.node.api
        o.until(lambda: safe_run(ann), "the first run")
        weir(api, "user", "set", "ann", "--budget", "0.08USDFC/30d")
        before, warning = o.additions(), None
        for n in range(6):
            (folder / f"ann/desk/{n}").rename(folder / f"ann/desk/{n + 1}")
            o.back_up("ann", "--once")
            warning = ann.post("/api/v1/buckets/flush", {}).get("warning")
            o.settle()
            if warning:
                break
        (shown,) = weir(api, "user", "ls")
        check(warning and 0 < o.additions() - before <= n, f"{o.additions() - before} pieces in {n} flushes, and the warning {warning}")
        check(0 < int(shown["warmBudget"]["spent"]) <= 8 * 10**16 and int(shown["fees"]) > 0, shown)
        check("FEES" in weir(api, "user", "ls", json_lines=False), "no column")
        weir(api, "bucket", "flush")
        eventually(lambda: o.advance(6 * HOUR) or o.settle() or safe_run(ann) == n + 2, "the operator's piece")


if __name__ == "__main__":
    run_tests([eight_laptops_share_one_piece_a_day, a_flush_counts_against_the_users_budget])
