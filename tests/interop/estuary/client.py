"""Uses Estuary's published client for Python. Usage: client.py upload|inspect URL TOKEN FILE-OR-CONTENT"""
import ast
import json
import sys

import estuary_client as estuary

step, url, token, subject = sys.argv[1:]
settings = estuary.Configuration()
settings.host, settings.api_key["Authorization"] = url, f"Bearer {token}"
client = estuary.ApiClient(settings)
collections, contents = estuary.CollectionsApi(client), estuary.ContentApi(client)
deals, users = estuary.DealsApi(client), estuary.UserApi(client)
parsed = ast.literal_eval  # the client returns a response without a model as Python's text for it


def expect(found: object, wanted: object) -> None:
    if found != wanted:
        sys.exit(f"{found} is not {wanted}")


def upload() -> dict:
    collection = collections.collections_post(estuary.ApiCreateCollectionBody(name="from python", description="a test"))
    added = contents.content_add_post(subject, "python.bin", coluuid=collection.uuid)
    expect(collection.uuid in [each.uuid for each in collections.collections_get()], True)
    expect([each.name for each in collections.collections_coluuid_get(collection.uuid)], ["python.bin"])
    expect(parsed(contents.content_id_get(added.estuary_id))["cid"], added.cid)
    expect(estuary.DefaultApi(client).viewer_get().settings.replication, 2)
    pins = estuary.PinningApi(client)
    pin = pins.pinning_pins_post(estuary.TypesIpfsPin(cid=added.cid, name="again"))
    expect(pins.pinning_pins_pinid_get(pin.requestid).pin.cid, added.cid)
    pins.pinning_pins_pinid_delete(pin.requestid)
    users.user_api_keys_key_or_hash_delete(users.user_api_keys_post(expiry="1h", perms="upload").token)
    return {"id": added.estuary_id, "cid": added.cid}


def inspect() -> dict:
    found = [each["deal"] for each in parsed(contents.content_status_id_get(subject))["deals"]]
    for deal in found:
        expect(parsed(deals.deals_status_deal_get(deal["ID"]))["deal"]["dealId"], deal["dealId"])
        expect(parsed(deals.deal_status_miner_propcid_get(deal["miner"], deal["propCid"]))["DealID"], deal["dealId"])
        expect(parsed(deals.deal_proposal_propcid_get(deal["propCid"]))["Proposal"]["Provider"], deal["miner"])
        expect(parsed(deals.deal_info_dealid_get(deal["dealId"]))["Proposal"]["Provider"], deal["miner"])
        expect(parsed(deals.deal_query_miner_get(deal["miner"]))["miner"], deal["miner"])
        expect(parsed(estuary.MinerApi(client).public_miners_stats_miner_get(deal["miner"]))["dealCount"] > 0, True)
    expect((parsed(deals.deal_transfer_in_progress_get()), parsed(deals.deals_failures_get())), ({}, []))
    estimate = parsed(deals.deal_estimate_post(estuary.ApiEstimateDealBody(size=2**40, replication=2, duration_blks=86_400)))
    return {"copies": [[deal["warm"]["dataSetId"], deal["warm"]["pieceId"]] for deal in found], "estimate": estimate["totalAttoUsdfc"],
            "files": parsed(users.user_stats_get())["totalSize"] > 0}


print(json.dumps({"upload": upload, "inspect": inspect}[step]()))
