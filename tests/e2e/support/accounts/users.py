"""Users, their keys and their sessions."""
import json
import urllib.request

from support.harness import DEADLINE, Api

PASSWORD = "correct horse"


class As(Api):
    """The API as one token sees it."""

    def __init__(self, api, token):
        super().__init__(api.base)
        self.token = token

    def request(self, method, path, body=None, headers=None, raw=False):
        return super().request(method, path, body, {"Authorization": f"Bearer {self.token}", **(headers or {})}, raw)


class Browser(Api):
    """Exchanges a token for the session cookie, and sends only that."""

    def __init__(self, api: Api, token: str) -> None:
        super().__init__(api.base)
        self.cookie = session_cookie(api, token)

    def request(self, method, path, body=None, headers=None, raw=False):
        return super().request(method, path, body, {"Cookie": self.cookie, "Origin": self.base, **(headers or {})}, raw)


def session_cookie(api: Api, token: str) -> str:
    request = urllib.request.Request(api.base + "/api/v1/session", json.dumps({"token": token}).encode(),
                                     {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=DEADLINE) as response:
        return response.headers["Set-Cookie"].split(";")[0]


def create(api, name, **settings):
    return As(api, api.post("/api/v1/users", {"name": name, **settings})["token"])


def key_of(api, name="me", **settings):
    return As(api, api.post(f"/api/v1/users/{name}/keys", settings)["token"])


def login(api, name, password=PASSWORD):
    return As(api, api.post("/api/v1/login", {"name": name, "password": password})["token"])
