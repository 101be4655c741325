"""Records a node without a network and its vault. The upgraded node goes on with it, and the seed words alone open it."""
import json
import pathlib
import shutil

from support.checks import same
from support.harness import check, write_tree
from support.recovery.vaults import NAME, computer, digests_of, other_disk, recovered, worries
from support.values import data_of

NIGHTS = ({"letter": b"first", "photos/a": data_of("a")}, {"letter": b"second", "photos/a": data_of("a"), "photos/b": data_of("b")})
CONFIG = ".config/weir/config.toml"


def fill_vault(folder: pathlib.Path) -> list[str]:
    """Returns the names to archive."""
    with computer(folder) as home:
        home.init("--vault", folder / "vault")
        home.start()
        for files in NIGHTS:
            write_tree(folder / "source", files)
            home.await_run(home.back_up(folder / "source"))
        home.run("queue", "rm", NAME)
        home.sync()
        home.node.stop()
    home.node.folder.rename(folder / "node")
    config = (home.home / CONFIG).read_text().replace(str(home.home), "HOME")
    (folder / "vault.json").write_text(json.dumps({"words": home.words, "config": config}))
    return ["vault.json", "node", "vault"]


def check_vault(folder: pathlib.Path) -> None:
    known = json.loads((folder / "vault.json").read_text())
    with recovered(folder, known["words"], "--vault", folder / "vault") as (new, report):
        same((worries(report), new.download(), new.download(f"{NAME}@previous")), ([], NIGHTS[1], NIGHTS[0]))

    with other_disk() as disk, computer(folder) as home:
        vault = shutil.copytree(folder / "vault", disk / "vault")
        pieces = digests_of(vault / "pieces")
        shutil.copytree(folder / "node", home.node.folder, ignore=shutil.ignore_patterns("*.sock"))
        write_tree(home.home, {CONFIG: known["config"].replace("HOME", str(home.home)).encode()})
        home.start()
        home.run("vault", "add", "main", vault)
        same(home.sync()["runs"][0]["run"], len(NIGHTS))
        same(home.run("status", NAME, "--wait")["verdict"], "safe")
        home.run("offload", NAME)
        write_tree(folder / "source", newest := NIGHTS[1] | {"letter": b"third"})
        home.back_up(folder / "source")
        home.sync()
        check(pieces.items() <= digests_of(vault / "pieces").items(), "a piece of the release has changed")
        home.node.kill()
        with recovered(folder, known["words"], "--vault", vault) as (new, report):
            same((worries(report), new.download()), ([], newest))
