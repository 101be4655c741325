"""The files of a home user, and how they change from day to day."""
import base64
import contextlib
import hashlib
import os
import pathlib
import random
import sqlite3
import subprocess

from support.harness import DEADLINE, check, write_tree
from support.values import MIB

REPOSITORY, DATABASE, MAILBOX, PRIVATE_FOLDER = "code/project", ".local/share/notes/notes.db", "Mail/inbox.mbox", "Documents/taxes"
NODE_FOLDER, MOVED_FOLDER = ".local/share/weir", "Videos"
FIRST_MAILBOX_SIZE, DAILY_MAIL_SIZE = MIB, 28_000  # The mailbox passes 8 MiB in September.
Tree = dict[str, str]  # The digest of each file. That of a folder is empty.


def tree_of(top: pathlib.Path) -> Tree:
    """Leaves out the node's own folder, as a backup does."""
    tree = {}
    for parent, folders, files in os.walk(top):
        here = pathlib.Path(parent).relative_to(top)
        folders[:] = [name for name in folders if (here / name).as_posix() != NODE_FOLDER]
        tree |= {(here / name).as_posix(): "" for name in folders}
        tree |= {(here / name).as_posix(): hashlib.sha256((top / here / name).read_bytes()).hexdigest() for name in files}
    return tree


def git(repository: pathlib.Path, *words: str, day: int = 0) -> None:
    """Runs git without the machine's settings, and with dates that depend only on the day."""
    identity = {"NAME": "Alice", "EMAIL": "alice@example.org", "DATE": f"{1_800_000_000 + day * 86_400} +0000"}
    environment = {f"GIT_{role}_{field}": value for role in ("AUTHOR", "COMMITTER") for field, value in identity.items()}
    environment |= {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    done = subprocess.run(["git", "-c", "maintenance.auto=false", "--git-dir=.git", *words], cwd=repository, env=environment,
                          capture_output=True, text=True, timeout=DEADLINE, check=False)
    check(done.returncode == 0, f"git {' '.join(words)} ended with {done.returncode}: {done.stdout}{done.stderr}")


class HomeFiles:
    def __init__(self, top: pathlib.Path, seed: int) -> None:
        self.top, self.random = top, random.Random(f"files {seed}")
        self.database: sqlite3.Connection | None = None
        self.rows = 0
        write_tree(top, {f"{PRIVATE_FOLDER}/return-{number}.pdf": self.random.randbytes(9000) for number in range(5)})
        write_tree(top, {"Documents/letter.txt": self.text(2000), f"{REPOSITORY}/README": self.text(500),
                         MAILBOX: self.text(FIRST_MAILBOX_SIZE), ".browser/settings": self.text(300)})
        write_tree(top, {f"{MOVED_FOLDER}/{number}.mp4": self.random.randbytes(9000) for number in range(3)})
        # As in a real home, most files never change. Otherwise `git gc` would delete more than half of them.
        write_tree(top, {f"Documents/archive/{number}.txt": f"Letter {number}".encode() for number in range(150)})
        (top / DATABASE).parent.mkdir(parents=True)
        git(top / REPOSITORY, "init", "--quiet", "--template=")
        self.import_photos(0)
        self.private_files = {path: digest for path, digest in tree_of(top).items() if path.startswith(PRIVATE_FOLDER)}

    def tree(self) -> Tree:
        """The private files never change, and stay in the backup while their folder is unreadable."""
        return tree_of(self.top) | self.private_files

    def text(self, size: int) -> bytes:
        return base64.encodebytes(self.random.randbytes(size * 3 // 4))

    def change(self, day: int) -> None:
        with open(self.top / MAILBOX, "ab") as mailbox:
            mailbox.write(f"From friend@example.org day {day}\n\n".encode() + self.text(DAILY_MAIL_SIZE))
        self.write_notes(day)
        self.browse(day)
        if day == 1 or self.random.random() < 0.4:
            self.commit(day)
        if day % 30 == 11:
            git(self.top / REPOSITORY, "gc", "--quiet")
        if day % 7 == 0:
            self.import_photos(day)
        if day % 7 == 3:
            self.sort_photos(day)

    def write_notes(self, day: int) -> None:
        """The database stays open with a write-ahead log, except on every tenth day."""
        if not self.database:
            self.database = sqlite3.connect(self.top / DATABASE)
            self.database.executescript("pragma journal_mode=wal; pragma synchronous=off; pragma wal_autocheckpoint=20;"
                                        "create table if not exists notes (id integer primary key, body blob)")
        with self.database:
            for _ in range(self.random.randint(1, 10)):
                self.rows += 1
                self.database.execute("insert into notes values (?, ?)", (self.rows, self.text(200)))
            self.database.execute("update notes set body = ? where id = ?", (self.text(200), self.random.randint(1, self.rows)))
        if day % 10 == 0:
            self.close()

    def browse(self, day: int) -> None:
        for old in (self.top / ".browser").glob("*.tmp"):
            old.unlink()
        if self.random.random() < 0.6:
            (self.top / f".browser/session-{day}.tmp").write_bytes(self.random.randbytes(3000))

    def commit(self, day: int) -> None:
        (self.top / REPOSITORY / f"module{self.random.randrange(6)}.py").write_bytes(self.text(1500))
        git(self.top / REPOSITORY, "add", "--all")
        git(self.top / REPOSITORY, "commit", "--quiet", "--message", f"Work of day {day}", day=day)

    def import_photos(self, day: int) -> None:
        write_tree(self.top, {f"Photos/new/{day}-{number}.jpg": self.random.randbytes(30_000) for number in range(3)})

    def sort_photos(self, day: int) -> None:
        """Moves the new photos into an album, and renames one album."""
        (album := self.top / f"Photos/album {day}").mkdir()
        for photo in list((self.top / "Photos/new").iterdir()):
            photo.rename(album / photo.name)
        self.random.choice(sorted((self.top / "Photos").glob("album *"))).rename(self.top / f"Photos/album {day} (sorted)")

    def close(self) -> None:
        if self.database:
            self.database.close()
        self.database = None


class ExternalDisk:
    """Its mount point exists only while it is plugged in, as on a desktop."""

    def __init__(self, folder: pathlib.Path, seed: int) -> None:
        self.mount_point, self.drawer, self.random = folder / "media/disk", folder / "drawer", random.Random(f"disk {seed}")
        write_tree(self.mount_point, {f"scans/{number}.png": self.random.randbytes(20_000) for number in range(4)})

    def change(self, day: int, is_plugged_in: bool) -> None:
        with contextlib.suppress(FileNotFoundError):
            self.drawer.rename(self.mount_point) if is_plugged_in else self.mount_point.rename(self.drawer)
        if is_plugged_in and day % 14 == 5:
            (self.mount_point / f"scans/day {day}.png").write_bytes(self.random.randbytes(20_000))
