"""Users, their keys and their sessions."""
from support.harness import Api

PASSWORD = "correct horse"


class As(Api):
    """The API as one token sees it."""

    def __init__(self, api, token):
        super().__init__(api.base)
        self.token = token

    def request(self, method, path, body=None, headers=None, raw=False):
        return super().request(method, path, body, {"Authorization": f"Bearer {self.token}", **(headers or {})}, raw)


def create(api, name, **settings):
    return As(api, api.post("/api/v1/users", {"name": name, **settings})["token"])


def key_of(api, name="me", **settings):
    return As(api, api.post(f"/api/v1/users/{name}/keys", settings)["token"])


def login(api, name, password=PASSWORD):
    return As(api, api.post("/api/v1/login", {"name": name, "password": password})["token"])
