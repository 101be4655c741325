#!/usr/bin/env python3
"""The model of the network: honest providers, behind an endpoint that lags or is stuck, and a machine that is often off.

Files and USDFC arrive at random times. No provider may be blamed and no set added. In the end all files are safe, and all USDFC is
deposited. WEIR_MODEL_SEEDS=FIRST-LAST chooses the seeds.
"""
import pathlib
import random
from collections.abc import Callable

from support.harness import Failure, check, run_tests
from support.model.run import seeds
from support.model.timeline import DAY, HOUR
from support.warm.public_network import USDFC, Laptop, laptop_in

STEPS = 24


class NetworkRun:
    def __init__(self, laptop: Laptop, seed: int) -> None:
        self.laptop, self.random, self.history = laptop, random.Random(seed), []

    def change_backend(self) -> object:
        controls = self.random.choice([{}, {"lag": 1}, {"lag": 4}, {"lag": 40, "every": 2}, {"stuck": True, "every": 2}])
        self.laptop.set_backend(stuck=False)
        self.laptop.set_backend(**{"lag": 0, "every": 1} | controls)
        return controls

    def be_stuck(self) -> object:
        self.laptop.set_backend(stuck=True, every=1)
        if self.random.random() < 0.5:
            self.laptop.store()
        self.laptop.pass_time(hours := self.random.choice((1, 3, 10)) * HOUR)
        self.laptop.set_backend(stuck=False, lag=0)
        return hours

    def stay_off(self) -> object:
        self.laptop.stay_off(epochs := self.random.choice((HOUR, 16 * HOUR, 3 * DAY, 12 * DAY)))
        return epochs

    def fund(self) -> None:
        """The node may be switched off as soon as it has sent the deposit."""
        self.laptop.fund("3USDFC")
        for _ in range(self.random.choice((0, 30))):
            if not self.laptop.network.has_messages():
                self.laptop.pass_time(5)

    def step(self) -> None:
        action = self.random.choice([self.laptop.store] * 2 + [self.fund, self.change_backend, self.be_stuck, self.stay_off])
        detail = action()
        epochs = self.random.choice((0, 0, 1, 3, 30, 5 * HOUR))
        self.history.append(f"{self.laptop.network.head}: {action.__name__} {detail or ''}, then {epochs} epochs")
        self.laptop.pass_time(epochs)
        self.laptop.check_nobody_is_blamed()

    def run(self) -> None:
        laptop = self.laptop
        laptop.store()
        for _ in range(STEPS):
            self.step()
        laptop.set_backend(stuck=False, lag=0)
        laptop.await_safe(6 * DAY)
        laptop.until(lambda: int(laptop.get("/warm")["tokens"]) < USDFC // 100 and not laptop.warnings(), "the last deposit", DAY)
        laptop.check_nobody_is_blamed()
        alarms = laptop.get("/events?kind=deal.unhealthy&limit=1")["items"]
        check(not alarms, f"a copy was reported: {alarms}")


def test_of(seed: int) -> Callable[[pathlib.Path], None]:
    def test(folder: pathlib.Path) -> None:
        with laptop_in(folder) as laptop:
            run = NetworkRun(laptop, seed)
            try:
                run.run()
            except Failure as failure:
                raise Failure("\n".join([str(failure), *run.history])) from failure
    test.__name__ = f"seed_{seed}"
    return test


if __name__ == "__main__":
    run_tests([test_of(seed) for seed in seeds("1-2")])
