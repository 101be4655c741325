"""The rows of `./dev bench changes` on large files in ordinary trouble, on the profile `public`. Each run has other data."""
import random

from changes_fixture import backup_node, run_restic
from support.harness import check, scratch
from support.values import MIB

IMAGE_SIZE, PAGE = 24 * MIB, 4096
LOG_SIZE, LOG_GROWTH, NEW_LOG_SIZE = 30_000_000, 1_000_000, 1000


def changed_page_in_outage(seed: int) -> int:
    """One holder has been down for two days and has missed a proof. It returns six hours after the run."""
    with scratch() as folder, backup_node(folder, profile="public") as files:
        files.splice("image", 0, 0, IMAGE_SIZE, f"image {seed}")
        files.night()
        data = files.splice("image", random.Random(seed).randrange(IMAGE_SIZE // PAGE) * PAGE, PAGE, PAGE, f"page {seed}")
        sent = files.night_in_outage()
        check(files.read(files.entry("image")) == data, "the file differs at the providers")
    return sent


def log_lines(draw: random.Random, size: int) -> bytes:
    lines = bytearray()
    while len(lines) < size:
        lines += (f"10.0.{draw.randrange(256)}.{draw.randrange(256)} GET /items/{draw.randrange(10**6)} 200 {draw.randrange(10**5)} "
                  f"request={draw.randbytes(16).hex()}\n").encode()
    return bytes(lines[:size])


def rotated_log(seed: int) -> tuple[int, int]:
    """Returns the second night's bytes of Weir and of restic."""
    draw = random.Random(seed)
    with scratch() as folder, backup_node(folder, profile="public") as files:
        log, repository = files.source / "access.log", folder / "restic"
        log.write_bytes(data := log_lines(draw, LOG_SIZE))
        files.night()
        run_restic(repository, "init")
        before = run_restic(repository, "backup", files.source)
        log.rename(files.source / "access.log.1").write_bytes(data := data + log_lines(draw, LOG_GROWTH))
        log.write_bytes(log_lines(draw, NEW_LOG_SIZE))
        sent = files.night()
        check(files.read(files.entry("access.log.1")) == data, "the log differs at the providers")
        return sent, run_restic(repository, "backup", files.source) - before
