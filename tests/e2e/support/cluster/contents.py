"""Contents and their deals in a cluster."""
from support.harness import check, test_tree, weir, write_tree
from support.polling import eventually


def pieces_of(member):
    return list((member.folder / "pieces").glob("*.piece"))


def content_of(member, content):
    return member.api.get(f"/api/v1/contents/{content['id']}")


def upload(member, folder, seed, bucket=True):
    source = folder / f"tree-{seed}"
    write_tree(source, test_tree(seed))
    if bucket:
        weir(member.api, "bucket", "create", source.name, "--count", 1)
    return weir(member.api, "add", source, *(["--bucket", source.name] if bucket else []))[-1], source


def await_six_deals(member, content):
    eventually(lambda: content_of(member, content)["state"] == "active", "six active deals")
    deals = list(member.api.everything("/api/v1/deals"))
    check([deal["state"] for deal in deals if deal["state"] != "failed"] == ["active"] * 6, f"the deals are {deals}")
    return deals
