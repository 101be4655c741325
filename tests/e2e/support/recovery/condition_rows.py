"""The rows of conditions_test.py that concern a recovery."""
import shutil

from support.contents.versions import Files
from support.node.condition_table import Row, Steps, row_decorator
from support.node.signals import DAY, Rig
from support.polling import eventually
from support.recovery.steps import await_catalog, recover, seed_words

RECOVERY_ROWS: list[Row] = []
row = row_decorator(RECOVERY_ROWS)


@row("payments-paused", "warning")
def a_recovered_node(rig: Rig) -> Steps:
    old = rig.start("--encrypt", "--catalog", "--catalog-interval", "10min")
    rig.add_safe("film")
    await_catalog(rig.cluster, rig.api, words := seed_words(rig.api), "mark")
    old.kill()
    shutil.rmtree(old.folder)
    recover(rig.cluster, words, "--data", old.folder)
    old.restart()
    yield
    rig.weir("resume")


@row("seed-not-shown", "warning", chain=False)
def a_node_has_created_its_seed(rig: Rig) -> Steps:
    rig.node = rig.cluster.node("node", *rig.options("node"), "--encrypt")
    rig.node.shows_words = False
    rig.node.restart()
    yield
    seed_words(rig.api)


@row("deletion-held", "warning", cause="data-blocked")
def a_deletion_waits_for_a_write_with_too_few_providers(rig: Rig) -> Steps:
    rig.start()
    files = Files(rig.api, copies=1)
    old = files.put("old", b"old" * 10_000)
    eventually(lambda: files.state_of(old) == "in_bucket", "the bucket")
    rig.weir("bucket", "close", "global")
    rig.until(lambda: files.state_of(old) == "active", "the deal")
    rig.set_providers(max_piece="256")
    new = files.put("new", b"new" * 10_000)
    files.delete("old")
    eventually(lambda: files.state_of(new) == "in_bucket", "the second bucket")
    rig.weir("bucket", "close", "global")
    rig.until(lambda: rig.severity("data-blocked"), "the block", 100)
    rig.advance(15 * DAY)
    yield lambda: rig.advance(DAY)
    eventually(lambda: "The write of new" in str(rig.conditions()), "the name of the write")
    rig.weir("store", "release", "files")
