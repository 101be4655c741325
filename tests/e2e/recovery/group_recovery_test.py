#!/usr/bin/env python3
"""Contents that share a group come back from the catalog, even without the part that has their group."""
from support.checks import same
from support.contents.versions import Files
from support.harness import check, run_tests
from support.recovery.world import CATALOG, world
from support.values import data_of

PATHS = ("a", "b", "c")


def settings_by_id(api):
    return {c["id"]: (c["name"], c["copies"], c["bucket"], c["encryption"], c["state"])
            for c in api.everything("/api/v1/contents") if c["name"] in (*PATHS, "renamed")}


def check_recovery(folder, loses_group):
    with world(folder, *CATALOG, ballast=60) as w:
        files = Files(w.api, copies=2)
        w.write_catalog()
        for path in PATHS:
            files.put(path, data_of(path, 2000))
        w.settle()
        with_group = w.write_catalog()
        w.api.request("PATCH", f"/api/v1/contents/{min(settings_by_id(w.api))}", {"name": "renamed"})
        w.write_catalog()
        expected = settings_by_id(w.api)
        check(len(expected) == len(PATHS), expected)
        missing = with_group if loses_group else set()
        w.destroy(*missing)

        report = w.come_back()
        same((set(report["missingParts"]), report["lost"]), (missing, []))
        same(settings_by_id(w.api), expected)


def members_come_back_with_their_group(folder):
    check_recovery(folder, loses_group=False)


def a_member_without_its_group_gets_its_settings_from_the_name_list(folder):
    check_recovery(folder, loses_group=True)


if __name__ == "__main__":
    run_tests([members_come_back_with_their_group, a_member_without_its_group_gets_its_settings_from_the_name_list])
