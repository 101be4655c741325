#!/usr/bin/env python3
"""GET /session identifies the operator, a user and a tenant."""
import urllib.error

from support.harness import check, devnet_node, run_tests

SESSION = "/api/v1/session"


def session_of(api, token):
    return api.request("GET", SESSION, headers={"Authorization": f"Bearer {token}"})


def the_session_identifies_the_caller(folder):
    with devnet_node(folder) as (_, api, _):
        operator = api.get(SESSION)
        check(operator["admin"] and not operator["signedIn"], f"loopback without a token: {operator}")

        user = session_of(api, api.post("/api/v1/tokens", {"name": "alice"})["token"])
        check(user["signedIn"] and user["tokenName"] == "alice" and not user["admin"], f"a user: {user}")

        instance = api.post("/api/v1/ffs/instances", {"name": "observatory"})["id"]
        tokens = f"/api/v1/ffs/instances/{instance}/tokens"
        token = api.post(tokens, {"name": "uploader", "scopes": ["store"]})["token"]
        tenant = session_of(api, token)
        expected = {"owner": f"ffs/{instance}", "admin": False, "signedIn": True, "tokenName": "uploader",
                    "instance": instance, "instanceName": "observatory", "expires": 0, "maxExpires": 0, "hasAccount": False}
        check(tenant == expected, f"a tenant's token without the read scope: {tenant}")

        api.request("DELETE", f"{tokens}/uploader")
        try:
            check(False, f"a revoked token is still identified: {session_of(api, token)}")
        except urllib.error.HTTPError as error:
            check(error.code == 401, f"a revoked token: status {error.code}")


if __name__ == "__main__":
    run_tests([the_session_identifies_the_caller])
