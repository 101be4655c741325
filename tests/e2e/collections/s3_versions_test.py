#!/usr/bin/env python3
"""Versions, object lock, lifecycle rules and tags through the S3 API, and keys that are limited to a bucket."""
from support.checks import problem_of
from support.harness import check, run_tests, weir
from support.node.processes import peak_memory
from support.node.s3 import client, node_with_bucket

BYPASS = {"x-amz-bypass-governance-retention": "true"}


def set_versioning(s3, bucket, state):
    return s3("PUT", bucket, f"<VersioningConfiguration><Status>{state}</Status></VersioningConfiguration>".encode(), versioning="")


def put(s3, path, body, headers=None):
    """Returns the id of the new version."""
    return s3("PUT", path, body, headers).expect(200).headers["x-amz-version-id"]


def lifecycle(*rules):
    listed = "".join(f"<Rule><Status>Enabled</Status>{rule}</Rule>" for rule in rules)
    return f"<LifecycleConfiguration>{listed}</LifecycleConfiguration>".encode()


def tagging(**tags):
    listed = "".join(f"<Tag><Key>{name}</Key><Value>{value}</Value></Tag>" for name, value in tags.items())
    return f"<Tagging><TagSet>{listed}</TagSet></Tagging>".encode()


def replaced_and_deleted_objects_stay_as_versions(folder):
    with node_with_bucket(folder) as (_, api, _, s3):
        check(put(s3, "/bucket/k", b"plain") is None, "a bucket without versioning names a version")
        set_versioning(s3, "/bucket", "Enabled").expect(200)
        one, two = put(s3, "/bucket/k", b"one"), put(s3, "/bucket/k", b"two")
        marker = s3("DELETE", "/bucket/k").expect(204).headers["x-amz-version-id"]
        check(s3("GET", "/bucket/k").expect(404, "NoSuchKey").headers["x-amz-delete-marker"] == "true", "no marker")
        s3("GET", "/bucket/k", versionId=marker).expect(405, "MethodNotAllowed")
        s3("DELETE", "/bucket/k", versionId="").expect(400, "InvalidArgument")
        s3("DELETE", "/bucket").expect(409, "BucketNotEmpty")
        for version, body in [("null", b"plain"), (one, b"one"), (two, b"two")]:
            read = s3("GET", "/bucket/k", versionId=version).expect(200)
            check((read.body, read.headers["x-amz-version-id"]) == (body, version), str(read))
            check(not [name for name in read.headers if name.startswith("x-weir")], f"internal headers: {read.headers}")

        first = s3("GET", "/bucket", versions="", max_keys=2)
        rest = s3("GET", "/bucket", versions="", key_marker="k", version_id_marker=first.texts("NextVersionIdMarker")[0])
        check(first.texts("DeleteMarker/VersionId") + first.texts("Version/VersionId") + rest.texts("Version/VersionId")
              == [marker, two, one, "null"], f"{first} {rest}")

        s3("DELETE", "/bucket/k", versionId=marker).expect(204)
        check(s3("GET", "/bucket/k").body == b"two", "removing the marker does not bring the object back")
        copy = s3("PUT", "/bucket/k", headers={"x-amz-copy-source": f"bucket/k?versionId={one}"}).expect(200)
        check((s3("GET", "/bucket/k").body, copy.headers["x-amz-copy-source-version-id"]) == (b"one", one), str(copy))

        set_versioning(s3, "/bucket", "Suspended").expect(200)
        put(s3, "/bucket/k", b"suspended")
        check(s3("GET", "/bucket/k", versionId="null").body == b"suspended", "the version null was not replaced")
        versions = s3("GET", "/bucket", versions="").texts("Version/VersionId")
        listed = "".join(f"<Object><Key>k</Key><VersionId>{version}</VersionId></Object>" for version in versions)
        deleted = s3("POST", "/bucket", f"<Delete>{listed}</Delete>".encode(), delete="").texts("Deleted/VersionId")
        check(len(versions) == 4 and deleted == versions, f"{versions} {deleted}")
        s3("GET", "/bucket/k", versionId=one).expect(404, "NoSuchVersion")
        s3("DELETE", "/bucket").expect(204)
        check(not api.get("/api/v1/contents")["items"], "deleted versions keep their contents")


def a_stolen_key_cannot_erase_a_locked_archive(folder):
    def configuration(rule=""):
        return f"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>{rule}</ObjectLockConfiguration>".encode()

    with node_with_bucket(folder) as (node, api, _, s3):
        s3("PUT", "/bucket/k", b"x", {"x-amz-object-lock-legal-hold": "ON"}).expect(400, "InvalidRequest")
        s3("PUT", "/bucket", configuration(), object_lock="").expect(409, "InvalidBucketState")
        s3("PUT", "/bucket", headers={"x-amz-bucket-object-lock-enabled": "true"}).expect(409, "BucketAlreadyOwnedByYou")
        s3("PUT", "/archive", headers={"x-amz-bucket-object-lock-enabled": "true"}).expect(200)
        rule = "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Years>5</Years></DefaultRetention></Rule>"
        s3("PUT", "/archive", configuration(rule), object_lock="").expect(200)
        past = {"x-amz-object-lock-mode": "COMPLIANCE", "x-amz-object-lock-retain-until-date": "2001-01-01T00:00:00Z"}
        s3("PUT", "/archive/k", b"x", past).expect(400, "InvalidArgument")
        governed = put(s3, "/archive/governed", b"governed")
        held = put(s3, "/archive/held", b"held", {"x-amz-object-lock-legal-hold": "ON"})
        fixed = put(s3, "/archive/fixed", b"fixed", {"x-amz-object-lock-mode": "COMPLIANCE",
                                                     "x-amz-object-lock-retain-until-date": "2120-01-01T00:00:00Z"})
        check(s3("HEAD", "/archive/governed").headers["x-amz-object-lock-mode"] == "GOVERNANCE", "no default retention")
        versions, lift = {"governed": governed, "held": held, "fixed": fixed}, b"<LegalHold><Status>OFF</Status></LegalHold>"

        expire = "<Filter/><Expiration><Date>2001-01-01T00:00:00Z</Date></Expiration>"
        for thief in (s3, client(node, api, "--bucket", "archive")):
            set_versioning(thief, "/archive", "Suspended").expect(409, "InvalidBucketState")
            thief("PUT", "/archive", configuration(), object_lock="").expect(403, "AccessDenied")
            thief("PUT", "/archive/held", lift, legal_hold="", versionId=held).expect(403, "AccessDenied")
            for key, version in versions.items():
                for headers in ({}, BYPASS):
                    thief("DELETE", f"/archive/{key}", headers=headers, versionId=version).expect(403, "AccessDenied")
                    thief("PUT", f"/archive/{key}", b"<Retention/>", headers, retention="", versionId=version).expect(403)
                put(thief, f"/archive/{key}", b"overwritten")
            thief("PUT", "/archive", lifecycle(expire), lifecycle="").expect(200)
            api.post("/api/v1/collections/archive/prune")
            thief("DELETE", "/archive").expect(409, "BucketNotEmpty")
        for key, version in versions.items():
            check(s3("GET", f"/archive/{key}", versionId=version).body == key.encode(), f"{key} is gone")

        trusted = client(node, api, "--bypass-governance")
        trusted("DELETE", "/archive/governed", versionId=governed).expect(403, "AccessDenied")
        trusted("DELETE", "/archive/governed", headers=BYPASS, versionId=governed).expect(204)
        trusted("DELETE", "/archive/held", headers=BYPASS, versionId=held).expect(403, "AccessDenied")
        trusted("PUT", "/archive/held", lift, legal_hold="", versionId=held).expect(200)
        trusted("DELETE", "/archive/held", headers=BYPASS, versionId=held).expect(204)
        trusted("DELETE", "/archive/fixed", headers=BYPASS, versionId=fixed).expect(403, "AccessDenied")


def a_limited_key_reaches_only_its_bucket(folder):
    with node_with_bucket(folder) as (node, api, _, s3):
        s3("PUT", "/bucket/k", b"secret").expect(200)
        limited = client(node, api, "--bucket", "own")
        limited("PUT", "/another").expect(403, "AccessDenied")
        limited("PUT", "/own").expect(200)
        limited("PUT", "/own/k", b"own").expect(200)
        check(limited("GET", "/").texts("Buckets/Bucket/Name") == ["own"], "other buckets are listed")
        upload = limited("POST", "/own/big", uploads="").texts("UploadId")[0]
        twin = api.post("/api/v1/collections", {"name": "own", "allowDuplicateName": True})["id"]
        for name in ("bucket", api.get("/api/v1/collections/bucket")["id"], twin, "missing"):
            for method, path in [("GET", ""), ("DELETE", ""), ("GET", "/k"), ("PUT", "/k"), ("DELETE", "/k")]:
                limited(method, f"/{name}{path}").expect(403, "AccessDenied")
            limited("PUT", "/own/copy", headers={"x-amz-copy-source": f"{name}/k"}).expect(403, "AccessDenied")
            limited("PUT", "/own/big", headers={"x-amz-copy-source": f"{name}/k"}, uploadId=upload, partNumber=1).expect(403)
            limited("PUT", f"/{name}/k", headers={"x-amz-copy-source": "own/k"}).expect(403, "AccessDenied")
        check(s3("GET", "/bucket/k").body == b"secret", "a refused request changed the object")
        check(sorted(key["bucket"] for key in weir(api, "s3", "key", "ls")) == ["", "own"], "the limit is not listed")


def lifecycle_rules_delete_what_their_filter_selects(folder):
    with node_with_bucket(folder) as (_, api, _, s3):
        s3("GET", "/bucket", lifecycle="").expect(404, "NoSuchLifecycleConfiguration")
        for key, tags in [("logs/old", "keep=no"), ("logs/kept", "keep=yes"), ("other", "keep=no")]:
            put(s3, f"/bucket/{key}", b"x", {"x-amz-tagging": tags})
        past = "<Expiration><Date>2001-01-01T00:00:00Z</Date></Expiration>"
        for rule, code in [(f"<Filter><prefix>logs/</prefix></Filter>{past}", "MalformedXML"),
                           (f"<Filter>logs/</Filter>{past}", "MalformedXML"),
                           ("<Expiration><Days>0</Days></Expiration>", "InvalidArgument"),
                           ("<Transition><Days>1</Days></Transition>", "InvalidStorageClass")]:
            s3("PUT", "/bucket", lifecycle(rule), lifecycle="").expect(400, code)
        selected = "<Filter><And><Prefix>logs/</Prefix><Tag><Key>keep</Key><Value>no</Value></Tag></And></Filter>"
        later = "<ID>later</ID><Prefix>other</Prefix><Expiration><Date>2200-01-01T00:00:00Z</Date></Expiration>"
        s3("PUT", "/bucket", lifecycle(selected + past, later), lifecycle="").expect(200)
        shown = s3("GET", "/bucket", lifecycle="")
        check(shown.texts("Rule/ID") + shown.texts("Rule/Filter/And/Tag/Value") == ["rule-1", "later", "no"], str(shown))
        api.post("/api/v1/collections/bucket/prune")
        check(s3("GET", "/bucket").texts("Contents/Key") == ["logs/kept", "other"], "the rule deleted other objects")
        expiry = s3("HEAD", "/bucket/other").headers["x-amz-expiration"]
        check(expiry == 'expiry-date="Wed, 01 Jan 2200 00:00:00 GMT", rule-id="later"', expiry)
        s3("DELETE", "/bucket", lifecycle="").expect(204)
        check("x-amz-expiration" not in s3("HEAD", "/bucket/other").headers, "a deleted rule still applies")


def tags_belong_to_a_bucket_or_a_version(folder):
    def tags(path, **query):
        shown = s3("GET", path, tagging="", **query).expect(200)
        return dict(zip(shown.texts("TagSet/Tag/Key"), shown.texts("TagSet/Tag/Value"), strict=True))

    with node_with_bucket(folder) as (_, _, _, s3):
        s3("GET", "/bucket", tagging="").expect(404, "NoSuchTagSet")
        s3("PUT", "/bucket", tagging(Team="ä b"), tagging="").expect(204)
        check(tags("/bucket") == {"Team": "ä b"}, "the bucket has other tags")
        set_versioning(s3, "/bucket", "Enabled").expect(200)
        old = put(s3, "/bucket/k", b"old", {"x-amz-tagging": "A=1%262&b"})
        put(s3, "/bucket/k", b"new")
        s3("PUT", "/bucket/k", tagging(c=3), tagging="").expect(200)
        s3("PUT", "/bucket/k", tagging(**{f"n{i}": i for i in range(11)}), tagging="").expect(400, "InvalidTag")
        check((tags("/bucket/k", versionId=old), tags("/bucket/k")) == ({"A": "1&2", "b": ""}, {"c": "3"}), "other tags")
        source = {"x-amz-copy-source": "bucket/k", "x-amz-tagging": "d=4"}
        put(s3, "/bucket/same", b"", source)
        put(s3, "/bucket/other", b"", {**source, "x-amz-tagging-directive": "REPLACE"})
        check((tags("/bucket/same"), tags("/bucket/other")) == ({"c": "3"}, {"d": "4"}), "a copy has other tags")
        s3("DELETE", "/bucket/k", tagging="").expect(204)
        check(tags("/bucket/k") == {} and s3("GET", "/bucket/k").body == b"new", "deleting the tags did something else")


def oversized_settings_are_refused_before_they_take_memory(folder):
    with node_with_bucket(folder) as (node, api, _, s3):
        before = peak_memory(node.child.pid)
        for rules in ([""] * 100_000, [""] * 30_000, ["<a/>" * 1_000_000]):
            s3("PUT", "/bucket", lifecycle(*rules), lifecycle="").expect(400)
        refused = problem_of(lambda: api.request("PATCH", "/api/v1/collections/bucket", {"lifecycle": [{}] * 250_000}))
        check(refused["code"] == "too-large", refused)
        check((grown := peak_memory(node.child.pid) - before) < 48 << 20, f"the node has grown by {grown} bytes")
        s3("PUT", "/bucket", lifecycle(*["<Expiration><Days>9</Days></Expiration>"] * 1000), lifecycle="").expect(200)


if __name__ == "__main__":
    run_tests([replaced_and_deleted_objects_stay_as_versions, a_stolen_key_cannot_erase_a_locked_archive,
               a_limited_key_reaches_only_its_bucket, lifecycle_rules_delete_what_their_filter_selects,
               tags_belong_to_a_bucket_or_a_version, oversized_settings_are_refused_before_they_take_memory])
