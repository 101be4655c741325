"""Taking the backup of a node, and restoring it."""
import shutil

from support.harness import Api, Watch, check, weir


def take_backup(api, watch, target):
    before = api.get("/api/v1/summary")["revision"]
    weir(api, "queue", "run", "backup")
    watch.wait_for(lambda e: e["kind"] == "queue.done" and any(at > before and e is seen for at, seen in watch.events()))
    return max(target.iterdir())


def start_again(node):
    check(node.start().wait_ready(), f"the node ended: {node.tail()}")
    api, watch = Api(node.addresses["api"]), Watch()
    watch.revision = api.get("/api/v1/summary")["revision"]
    watch.attach(api)
    return api, watch


def restore_onto_an_empty_disk(node, backup, has_index):
    """Keeps the embedded devnet, which stands for the outside world."""
    node.stop()
    for entry in node.folder.iterdir():
        if not entry.is_dir():
            entry.unlink()
        elif entry.name != "devnet":
            shutil.rmtree(entry)
    if not has_index:  # as earlier releases wrote it
        shutil.rmtree(backup / "local")
        shutil.rmtree(backup / "files")
    weir(None, "store", "restore", backup, "--data", node.folder)
    return start_again(node)
