"""Types, units and seeded data that tests of every subject use."""
import random
from typing import Any

Json = dict[str, Any]
MIB = 1 << 20


def data_of(name: str | int, size: int = 5000) -> bytes:
    return random.Random(name).randbytes(size)
