"""The backup of a site whose copies a test damages."""
import random

from support.harness import weir
from support.polling import eventually

DATA = random.Random(1).randbytes(100_000)


def take_backup(site):
    target = site.folder / "backups"
    weir(site.api, "queue", "set", "backup", "--target", target)
    weir(site.api, "queue", "run", "backup")
    return eventually(lambda: max(target.glob("*Z"), default=None), "the backup")
