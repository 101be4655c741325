"""What happens on which day. Day 1 is the first of January, and counts as a Monday."""
import dataclasses


def days(first: int, count: int) -> range:
    return range(first, first + count)


@dataclasses.dataclass(frozen=True)
class Plan:
    length: int
    deposit: str
    drills: list[int]
    # These need nobody.
    holidays: list[range]  # The machine stays off, as it does at weekends.
    offline: list[int]  # It starts without a network.
    unplugged: list[range]  # The external disk is away, and comes back.
    outages: list[range]  # A provider is down.
    wrong_bytes: range  # A provider returns them.
    notice: int  # A provider ends its data sets.
    # These need the user. She acts on the day after each range.
    unreadable: range  # A folder of the home cannot be read.
    moved: range  # A folder is on another disk, behind a link.
    cannot_start: range  # The configuration has a typing error.
    wrong_clock: range  # It is a year ahead.
    disk_gone: range  # The external disk is gone for good, and she ends its backup.
    stall: int | None  # From this day a service does nothing, until she is warned.
    withdrawal: int | None  # She takes out nearly all funds. Without this day, the deposit runs low by itself.

    def is_on(self, day: int) -> bool:
        return (day - 1) % 7 < 5 and not any(day in holiday for holiday in self.holidays)

    def days_on(self, first: int, last: int) -> int:
        return sum(self.is_on(day) for day in range(first, last + 1))

    def has_disk(self, day: int) -> bool:
        return day < self.disk_gone.start and not any(day in nights for nights in self.unplugged)


SHORT = Plan(length=54, deposit="15USDFC", drills=[37], holidays=[days(10, 1)], offline=[8, 24], unplugged=[days(3, 1)],
             outages=[days(29, 10)], wrong_bytes=days(5, 7), notice=16, unreadable=days(15, 3), moved=days(19, 4),
             cannot_start=days(25, 1), wrong_clock=days(40, 3), disk_gone=days(43, 4), stall=None, withdrawal=50)

YEAR = Plan(length=365, deposit="11USDFC", drills=[26 + 28 * month for month in range(13)],
            holidays=[days(113, 19), days(358, 3), *(days(10 + 29 * number, 1) for number in range(8))],
            offline=[8 + 35 * number for number in range(10) if number != 3], unplugged=[days(2 + 21 * n, 1 + n % 2) for n in range(12)],
            outages=[days(16, 2), days(44, 2), days(157, 10), days(212, 2), days(268, 2)], wrong_bytes=days(99, 12), notice=58,
            unreadable=days(85, 8), moved=days(143, 6), cannot_start=days(177, 1), wrong_clock=days(199, 1), disk_gone=days(281, 8),
            stall=309, withdrawal=None)
