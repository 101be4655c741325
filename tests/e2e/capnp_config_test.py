#!/usr/bin/env python3
"""A Cap'n Proto client sends a config whole, never turns off an encryption that its schema does not know, and reads its costs."""
import pathlib
import re
from typing import Any

from support.checks import same
from support.clients.capnp_client import capnp, finish
from support.clients.ffs_tenant import Tenant
from support.harness import ROOT, Process, check, devnet_node, run_tests
from support.model.timeline import DAY, HOUR
from support.values import MIB, data_of
from support.warm.public_network import USDFC, laptop_in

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


def the_usage_has_the_costs_of_warm_copies(folder: pathlib.Path) -> None:
    async def calls() -> None:
        _connection, session = await open_session(laptop.node, schema_without(folder), made["token"])
        same((await session.instance.reading.usage()).warm.to_dict(), expected)

    with laptop_in(folder) as laptop:
        laptop.await_deposit(1)
        made = laptop.run("ffs", "create", "tenant")
        laptop.run("warm", "budget", "2USDFC", "--owner", f"ffs/{made['id']}")
        (laptop.home / "film").write_bytes(data_of("film", 2 * MIB))
        cid = laptop.run("ffs", "stage", "film", "--instance", made["id"])["cid"]
        laptop.run("ffs", "push", cid, "--instance", made["id"])
        laptop.until(lambda: laptop.run("ffs", "cid", cid, "--instance", made["id"])["verdict"] == "safe", "safety", 4 * DAY, 4 * HOUR)
        expected = laptop.get(f"/ffs/instances/{made['id']}?usage=1")["warm"]
        check(0 < int(expected["used"]) < int(expected["limit"]) == 2 * USDFC, expected)
        finish(calls())


if __name__ == "__main__":
    run_tests([the_first_schema_keeps_encryption_and_storage, a_client_that_knows_a_field_can_set_its_default,
               the_usage_has_the_costs_of_warm_copies])
