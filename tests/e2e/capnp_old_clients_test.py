#!/usr/bin/env python3
"""A field of a config that a Cap'n Proto client does not know keeps its value."""
import pathlib
import re
from typing import Any

from support.clients.capnp_client import capnp, finish
from support.clients.ffs_tenant import Tenant
from support.cluster.fixture import Cluster
from support.harness import ROOT, Process, check, devnet_node, run_tests

CHOSEN = {"encryption": "on", "storage": "warm"}


def schema_without(folder: pathlib.Path, *fields: str) -> Any:
    """weir.capnp as it was before ColdConfig had these fields."""
    head, name, rest = (ROOT / "messages/rpc/weir.capnp").read_text().partition("struct ColdConfig {")
    for field in fields:
        rest = re.sub(rf"^  {field} @.*\n", "", rest, count=1, flags=re.M)
    path = folder / f"weir{len(fields)}.capnp"
    path.write_text(head + name + rest)
    return capnp.SchemaParser().load(str(path), imports=[capnp.__path__[0] + "/.."])


async def open_session(node: Process, schema: Any, token: str) -> tuple[Any, Any]:
    """The connection must outlive the session."""
    connection = capnp.TwoPartyClient(await capnp.AsyncIoStream.create_unix_connection(node.addresses["socket"]))
    return connection, (await connection.bootstrap().cast_as(schema.Weir).authenticate(token)).session


def choices(config: dict[str, Any]) -> dict[str, str]:
    return {name: config["cold"][name] for name in CHOSEN}


def the_first_schema_keeps_encryption_and_storage(folder: pathlib.Path) -> None:
    async def calls() -> None:
        _connection, session = await open_session(node, schema_without(folder, "encryption", "storage", "reset"), tenant.made["token"])
        await session.instance.admin.setDefaultConfig({"cold": {"repFactor": 2}})
        default = tenant.get("/config")
        check(choices(default) == CHOSEN and default["cold"]["repFactor"] == 2, default)
        for number, config in enumerate(({"cold": {"repFactor": 3}}, {"repairable": True})):
            cid = tenant.stage(b"new %d" % number)
            await session.instance.storing.push(cid=cid, config=config, noExec=True)
            pushed = tenant.cid(cid)["config"]
            check(choices(pushed) == CHOSEN and pushed["cold"]["repFactor"] == (3, 1)[number], pushed)
        await session.instance.storing.push(cid=plain, config={"cold": {"repFactor": 2}}, override=True, noExec=True)
        check(choices(tenant.cid(plain)["config"]) == dict.fromkeys(CHOSEN, "inherit"), "a stored CID lost its own values")

        _other, operator = await open_session(node, schema_without(folder, "encryption", "storage", "reset"), "")
        await operator.manager.setDefaultConfig({"cold": {"repFactor": 2}})
        check(choices(api.get("/api/v1/ffs/config")) == CHOSEN, "the node's default was reset")

    with devnet_node(folder) as (node, api, _):
        tenant = Tenant(api)
        plain = tenant.stage(b"plain" * 10_000)
        tenant.done(tenant.push(plain))
        tenant.call("PUT", f"{tenant.base}/config", {"cold": CHOSEN})
        api.request("PUT", "/api/v1/ffs/config", {"cold": CHOSEN})
        finish(calls())


def a_client_that_knows_a_field_can_set_its_default(folder: pathlib.Path) -> None:
    async def calls() -> None:
        _connection, session = await open_session(node, schema_without(folder), tenant.made["token"])
        for cold, expected in (({"encryption": "on"}, CHOSEN), ({}, {"encryption": "inherit", "storage": "warm"}),
                               ({"storage": "market"}, {"encryption": "inherit", "storage": "market"}),
                               ({"reset": ["storage"]}, dict.fromkeys(CHOSEN, "inherit"))):
            await session.instance.admin.setDefaultConfig({"cold": cold})
            check(choices(tenant.get("/config")) == expected, f"{cold}: {tenant.get('/config')}")

    with devnet_node(folder) as (node, api, _):
        tenant = Tenant(api)
        tenant.call("PUT", f"{tenant.base}/config", {"cold": CHOSEN})
        finish(calls())


def a_schema_without_reset_can_set_storage_to_inherit(folder: pathlib.Path) -> None:
    async def storage_after(config: Any) -> str:
        await session.instance.admin.setDefaultConfig(config)
        storage = tenant.get("/config")["cold"]["storage"]
        tenant.call("PUT", f"{tenant.base}/config", {"cold": CHOSEN})
        return storage

    async def calls() -> None:
        nonlocal session
        _connection, session = await open_session(node, schema_without(folder, "reset"), tenant.made["token"])
        check(await storage_after({"cold": {"storage": "inherit"}}) == "inherit", "a new struct did not set it")
        copy = (await session.instance.reading.getDefaultConfig()).config.as_builder()
        check(await storage_after(copy) == "warm", "an unchanged copy did not keep it")
        copy.cold.storage = "inherit"
        check(await storage_after(copy) == "inherit", "an edited copy did not set it")
        library = {"excludedMiners": [], "trustedMiners": [], "countryCodes": [], "address": "", "maxPrice": ""}
        check(await storage_after({"cold": library}) == "warm", "the config of the old C++ client did not keep it")

    session: Any = None
    with devnet_node(folder) as (node, api, _):
        tenant = Tenant(api)
        tenant.call("PUT", f"{tenant.base}/config", {"cold": CHOSEN})
        finish(calls())


def a_push_that_is_forwarded_to_the_leader_keeps_them_too(folder: pathlib.Path) -> None:
    async def calls() -> None:
        _connection, session = await open_session(follower, schema_without(folder, "encryption", "storage", "reset"), tenant.made["token"])
        await session.instance.storing.push(cid=cid, config={"cold": {"repFactor": 3}}, noExec=True)

    with Cluster(folder, 2) as cluster:
        tenant, follower = Tenant(cluster.leader().api), cluster.followers()[0]
        tenant.call("PUT", f"{tenant.base}/config", {"cold": {"storage": "warm"}})
        cid = tenant.stage(b"forwarded")
        cluster.sync()
        finish(calls())
        cold = tenant.cid(cid)["config"]["cold"]
        check((cold["storage"], cold["repFactor"]) == ("warm", 3), cold)


if __name__ == "__main__":
    run_tests([the_first_schema_keeps_encryption_and_storage, a_client_that_knows_a_field_can_set_its_default,
               a_schema_without_reset_can_set_storage_to_inherit, a_push_that_is_forwarded_to_the_leader_keeps_them_too])
