"""A signed S3 bucket that refuses what a cloud service is documented to refuse (docs/reference/vaults.md#services)."""
import base64
import contextlib
import dataclasses
import hashlib
import itertools
import pathlib
import re
import threading
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from support.clients.s3 import Signer
from support.datasets.services import Answer, ranged, s3_handler, serving

PAGE_SIZE = 3


class Service(NamedTuple):
    has_versions: bool = False
    lock: tuple[int, str] | None = None  # without versions, it refuses deletions and overwrites
    conditional_writes: str = "supported"  # or "required", "refused", "ignored"
    ignores_version_listing: bool = False
    range_status: int = 206


DENIED = 403, "AccessDenied"
SERVICES = {
    "amazon": Service(has_versions=True, lock=DENIED, conditional_writes="required"),
    "b2": Service(has_versions=True, conditional_writes="refused"),
    "r2": Service(lock=(403, "ObjectLockedByBucketPolicy")),
    "google": Service(lock=(403, "RetentionPolicyNotMet"), conditional_writes="ignored", ignores_version_listing=True),
    "wasabi": Service(has_versions=True, lock=DENIED, conditional_writes="ignored"),
}


def refusal(status: int, code: str) -> Answer:
    return status, {}, f"<Error><Code>{code}</Code><Message>Refused.</Message></Error>".encode()


def etag_of(data: bytes) -> str:
    return f'"{hashlib.md5(data).hexdigest()}"'


@dataclasses.dataclass
class Bucket:
    """Its name is `bucket`, in the path after `base` or in the host. It pages its versions by three."""
    service: Service = Service()
    secret: str = "secret"
    base: str = ""
    url: str = ""
    refuses: Callable[[str, str, dict[str, str]], Answer | None] = lambda _method, _key, _query: None
    versions: dict[str, list[tuple[str, bytes | None]]] = dataclasses.field(default_factory=dict)  # oldest first
    uploads: dict[str, dict[int, bytes]] = dataclasses.field(default_factory=dict)
    requests: list[tuple[str, str, int]] = dataclasses.field(default_factory=list)  # method, key, bytes returned
    ids: Iterator[int] = dataclasses.field(default_factory=itertools.count)
    mutex: threading.RLock = dataclasses.field(default_factory=threading.RLock)

    def objects(self) -> dict[str, bytes]:
        with self.mutex:
            return {key: data for key, kept in self.versions.items() if kept and (data := kept[-1][1]) is not None}

    def put(self, key: str, data: bytes | None) -> None:
        """None deletes."""
        with self.mutex:
            kept = self.versions.get(key, []) if self.service.has_versions else []
            self.versions[key] = [*kept, (str(next(self.ids)), data)]

    def key_file(self, folder: pathlib.Path) -> pathlib.Path:
        (path := folder / f"key-{hashlib.md5(self.secret.encode()).hexdigest()}").write_text(f"access:{self.secret}\n")
        return path

    def is_signed(self, method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> bool:
        found = re.search(r"SignedHeaders=([^,]+),Signature=(\w+)", headers.get("Authorization", ""))
        signer = Signer(self.secret, time=headers.get("x-amz-date"))
        if not found:
            return False
        fields = {name: headers[name] for name in found[1].split(";")}
        return found[2] == signer.sign_request(method, urllib.parse.quote(path), query, fields, hashlib.sha256(body).hexdigest())

    def handle(self, method: str, path: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        root = self.base + ("" if headers["Host"].startswith("bucket.") else "/bucket")
        if not self.is_signed(method, path, query, headers, body):
            return refusal(403, "SignatureDoesNotMatch")
        if not f"{path}/".startswith(f"{root}/"):
            return refusal(404, "NoSuchBucket")
        if method in ("PUT", "POST") and "Content-Length" not in headers:
            return refusal(411, "MissingContentLength")
        if method == "PUT" and headers.get("Content-MD5") != base64.b64encode(hashlib.md5(body).digest()).decode():
            return refusal(400, "InvalidRequest")
        key = path[len(root) + 1:]
        with self.mutex:
            answer = self.refuses(method, key, query)
            answer = answer or (self.on_object(method, key, query, headers, body) if key else self.on_bucket(query))
            self.requests.append((method, key, len(answer[2])))
        return answer

    def on_bucket(self, query: dict[str, str]) -> Answer:
        if "list-type" in query or ("versions" in query and self.service.ignores_version_listing):
            return s3_handler(self.objects())("GET", "/bucket", query, {}, b"")
        if not self.service.has_versions:
            return refusal(501, "NotImplemented")
        if "object-lock" in query:
            return 200, {}, b"<ObjectLockConfiguration><Mode>COMPLIANCE</Mode><Days>30</Days></ObjectLockConfiguration>"
        prefix = query["prefix"]
        rows = [(key, number, data, number == kept[-1][0]) for key, kept in sorted(self.versions.items())
                for number, data in reversed(kept) if key.startswith(prefix) and "/" not in key[len(prefix):]]
        if "key-marker" in query:
            rows = rows[[row[:2] for row in rows].index((query["key-marker"], query["version-id-marker"])) + 1:]
        text = f"<EncodingType>url</EncodingType><IsTruncated>{str(len(rows) > PAGE_SIZE).lower()}</IsTruncated>"
        for index, (key, number, data, is_latest) in enumerate(rows[:PAGE_SIZE], 1):
            name = urllib.parse.quote_plus(key)
            fields = f"<Key>{name}</Key><VersionId>{number}</VersionId><IsLatest>{str(is_latest).lower()}</IsLatest>"
            text += (f"<DeleteMarker>{fields}</DeleteMarker>" if data is None else
                     f"<Version>{fields}<ETag>{etag_of(data)}</ETag><Size>{len(data)}</Size></Version>")
            if index == PAGE_SIZE:
                text += f"<NextKeyMarker>{name}</NextKeyMarker><NextVersionIdMarker>{number}</NextVersionIdMarker>"
        return 200, {}, f"<ListVersionsResult>{text}</ListVersionsResult>".encode()

    def on_object(self, method: str, key: str, query: dict[str, str], headers: Any, body: bytes) -> Answer:
        if method == "GET":
            data = dict(self.versions.get(key, [])).get(query["versionId"]) if "versionId" in query else self.objects().get(key)
            if data is None:
                return refusal(404, "NoSuchKey")
            status, fields, content = ranged(data, headers)
            return (self.service.range_status if status == 206 else status, fields, content) if content else refusal(416, "InvalidRange")
        if method == "DELETE":
            return self.delete(key, query)
        if "uploads" in query:
            self.uploads[key] = {}
            return 200, {}, b"<Result><UploadId>1</UploadId></Result>"
        if "partNumber" in query:
            self.uploads[key][int(query["partNumber"])] = body
            return 200, {"ETag": etag_of(body)}, b""
        parts = [part for _, part in sorted(self.uploads[key].items())] if method == "POST" else [body]
        if any(len(part) != len(parts[0]) or len(part) < 5 << 20 for part in parts[:-1]):
            return refusal(400, "InvalidPart")
        return self.create(key, b"".join(parts), headers.get("If-None-Match") == "*")

    def create(self, key: str, data: bytes, is_conditional: bool) -> Answer:
        rule, exists = self.service.conditional_writes, key in self.objects()
        if rule == ("refused" if is_conditional else "required"):
            return refusal(501, "NotImplemented") if is_conditional else refusal(*DENIED)
        if exists and is_conditional and rule != "ignored":
            return refusal(412, "PreconditionFailed")
        if exists and self.service.lock and not self.service.has_versions:
            return refusal(*self.service.lock)
        self.put(key, data)
        return 200, {"ETag": etag_of(data)}, f"<Result><ETag>{etag_of(data)}</ETag></Result>".encode()

    def delete(self, key: str, query: dict[str, str]) -> Answer:
        if "uploadId" in query:
            del self.uploads[key]
        elif self.service.lock and ("versionId" in query or not self.service.has_versions):
            return refusal(*self.service.lock)
        elif "versionId" in query:
            self.versions[key] = [each for each in self.versions[key] if each[0] != query["versionId"]]
        else:
            self.put(key, None)
        return 204, {}, b""


@contextlib.contextmanager
def served(bucket: Bucket, **options: Any) -> Iterator[Bucket]:
    with serving(bucket.handle, **options) as url:
        bucket.url = url + bucket.base
        yield bucket
