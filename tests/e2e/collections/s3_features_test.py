#!/usr/bin/env python3
"""Form uploads, CORS, multipart checksums, object attributes and restores of the S3 API."""
import base64
import hashlib
import hmac
import json
import zlib

from support.clients.s3 import Signer
from support.harness import check, run_tests, weir
from support.node.s3 import LARGE, client, node_with_bucket


def encoded(data):
    return base64.b64encode(data).decode()


def post_form(s3, fields, conditions, data=b"data", expiration="2200-01-01T00:00:00Z", headers=None, end=b"\r\n--B--\r\n"):
    signer = Signer(s3.secret)
    signing = {"x-amz-algorithm": "AWS4-HMAC-SHA256", "x-amz-credential": f"{s3.access_key}/{signer.scope}", "x-amz-date": signer.time}
    conditions = [*conditions, *({name: value} for name, value in signing.items())]
    policy = encoded(json.dumps({"expiration": expiration, "conditions": conditions}).encode())
    fields = {**signing, "policy": policy, "x-amz-signature": hmac.digest(signer.key, policy.encode(), "sha256").hex(), **fields}
    body = "".join(f'--B\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n' for name, value in fields.items())
    body += '--B\r\nContent-Disposition: form-data; name="file"; filename="C:\\photos\\a.txt"\r\n\r\n'
    return s3.send("POST", "/bucket", body.encode() + data + end, {"content-type": "multipart/form-data; boundary=B", **(headers or {})})


def a_form_stores_only_what_its_policy_allows(folder):
    with node_with_bucket(folder) as (node, api, _, s3):
        key, policy = {"key": "up/${filename}"}, [{"bucket": "bucket"}, ["starts-with", "$key", "up/"]]
        post_form(s3, {"key": "elsewhere"}, policy).expect(403, "AccessDenied")
        post_form(s3, {**key, "x-amz-meta-extra": "1"}, policy).expect(403, "AccessDenied")
        post_form(s3, {**key, "bucket": "other"}, [{"bucket": "other"}, policy[1]]).expect(403, "AccessDenied")
        post_form(s3, {**key, "x-amz-signature": "0" * 64}, policy).expect(403, "SignatureDoesNotMatch")
        post_form(s3, key, policy, expiration="2001-01-01T00:00:00Z").expect(403, "AccessDenied")
        post_form(s3, key, [*policy, ["matches", "$key", ""]]).expect(400, "InvalidPolicyDocument")
        post_form(s3, key, [*policy, ["content-length-range", 0, 3]]).expect(400, "EntityTooLarge")
        post_form(s3, key, [*policy, ["content-length-range", 5, 9]]).expect(400, "EntityTooSmall")
        post_form(s3, {**key, "acl": "public-read"}, [*policy, {"acl": "public-read"}]).expect(501, "NotImplemented")
        post_form(s3, {**key, "x-amz-checksum-crc32": "AAAAAA=="}, policy).expect(400, "BadDigest")
        post_form(s3, key, policy, end=b"").expect(400, "MalformedPOSTRequest")
        for options in (["--read-only"], ["--bucket", "other"]):
            post_form(client(node, api, *options), key, policy).expect(403, "AccessDenied")
        check(s3("GET", "/bucket").texts("Contents/Key") == [], "a refused form stored its file")

        fields = {"Content-Type": "text/x", "x-amz-meta-colour": "red", "success_action_status": "201"}
        conditions = [*policy, fields, ["content-length-range", len(LARGE), len(LARGE)]]
        stored = post_form(s3, {**key, **fields}, conditions, LARGE, headers={"x-amz-meta-unsigned": "1"}).expect(201)
        read = s3("GET", "/bucket/up/a.txt")
        check(stored.texts("Key") == ["up/a.txt"] and read.body == LARGE, str(stored))
        check([read.headers[name] for name in ("content-type", "x-amz-meta-colour", "x-amz-meta-unsigned")] == ["text/x", "red", None],
              str(read.headers))
        redirect = {"success_action_redirect": "https://app.example/done?a=b"}
        location = post_form(s3, {**key, **redirect}, [*policy, redirect]).expect(303).headers["location"]
        check(location.startswith("https://app.example/done?a=b&bucket=bucket&key=up%2Fa.txt&etag="), location)


def cors_rules_decide_which_pages_may_call(folder):
    def rules(origin):
        return (f"<CORSConfiguration><CORSRule><AllowedOrigin>{origin}</AllowedOrigin><AllowedMethod>PUT</AllowedMethod>"
                "<AllowedMethod>POST</AllowedMethod><AllowedHeader>x-amz-*</AllowedHeader><ExposeHeader>ETag</ExposeHeader>"
                "</CORSRule></CORSConfiguration>").encode()

    def preflight(target="/bucket/k", origin="https://a.app.example", method="PUT", headers="X-Amz-Date, x-amz-acl"):
        return s3.send("OPTIONS", target, b"", {"origin": origin, "access-control-request-method": method,
                                                "access-control-request-headers": headers})

    with node_with_bucket(folder) as (node, api, _, s3):
        s3("GET", "/bucket", cors="").expect(404, "NoSuchCORSConfiguration")
        preflight().expect(403, "AccessForbidden")
        s3("PUT", "/bucket", rules("https://*.*.example"), cors="").expect(400, "InvalidRequest")
        s3("PUT", "/bucket", rules("https://*.app.example"), cors="").expect(200)
        check(s3("GET", "/bucket", cors="").texts("CORSRule/AllowedMethod") == ["PUT", "POST"], "the rule changed")
        page, allow = {"origin": "https://a.app.example"}, "access-control-allow-origin"
        check(preflight().expect(200).headers[allow] == page["origin"], "the preflight names another origin")
        for change in ({"origin": "https://app.example.org"}, {"method": "DELETE"}, {"headers": "x-other"}, {"target": "/other/k"}):
            preflight(**change).expect(403, "AccessForbidden")
        stored = s3("PUT", "/bucket/k", b"x", page).expect(200)
        check((stored.headers[allow], stored.headers["access-control-expose-headers"]) == (page["origin"], "ETag"), str(stored))
        check(post_form(s3, {"key": "k"}, [], headers=page).expect(403).headers[allow] == page["origin"], "a page cannot read errors")
        check(allow not in s3("GET", "/bucket/k", headers=page).expect(200).headers, "a page can use another method")

        weir(api, "user", "create", "ann")
        ann = client(node, api, "--owner", "ann")
        ann("PUT", "/bucket").expect(200)
        preflight(s3.presign("PUT", "/bucket/k")).expect(200)
        preflight(ann.presign("PUT", "/bucket/k")).expect(403, "AccessForbidden")
        check(allow not in ann("PUT", "/bucket/k", b"x", page).expect(200).headers, "another owner's rules apply")
        s3("DELETE", "/bucket", cors="").expect(204)
        preflight().expect(403, "AccessForbidden")


def a_multipart_object_has_the_checksum_that_its_upload_named(folder):
    def crc32(data):
        return zlib.crc32(data).to_bytes(4)

    def sha256(data):
        return hashlib.sha256(data).digest()

    with node_with_bucket(folder) as (_, _, _, s3):
        s3("PUT", "/bucket/tail", b"tail").expect(200)
        s3("POST", "/bucket/k", headers={"x-amz-checksum-algorithm": "SHA1", "x-amz-checksum-type": "FULL_OBJECT"}, uploads="").expect(400)
        for name, kind, digest, expected in [("CRC32", "FULL_OBJECT", crc32, encoded(crc32(LARGE + b"tail"))),
                                             ("SHA256", "COMPOSITE", sha256, encoded(sha256(sha256(LARGE) + sha256(b"tail"))) + "-2")]:
            declared = {"x-amz-checksum-algorithm": name, "x-amz-checksum-type": kind}
            upload = s3("POST", "/bucket/k", headers=declared, uploads="").texts("UploadId")[0]
            one = s3("PUT", "/bucket/k", LARGE, uploadId=upload, partNumber=1).headers["etag"]
            two = s3("PUT", "/bucket/k", headers={"x-amz-copy-source": "bucket/tail"}, uploadId=upload, partNumber=2)
            of_parts = [encoded(digest(LARGE)), encoded(digest(b"tail"))]
            check(two.texts(f"Checksum{name}") == of_parts[1:], str(two))
            etags = {1: one, 2: two.texts("ETag")[0]}
            listed = "".join(f"<Part><PartNumber>{n}</PartNumber><ETag>{etag}</ETag></Part>" for n, etag in etags.items())
            done = s3("POST", "/bucket/k", f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode(), uploadId=upload)
            check(done.texts(f"Checksum{name}") + done.texts("ChecksumType") == [expected, kind], str(done))
            shown = s3("GET", "/bucket/k", headers={"x-amz-object-attributes": "Checksum,ObjectParts"}, attributes="")
            check(shown.texts(f"Checksum/Checksum{name}") + shown.texts(f"ObjectParts/Part/Checksum{name}") + shown.texts("ObjectSize")
                  == [expected, *of_parts], str(shown))
            part = s3("GET", "/bucket/k", headers={"x-amz-checksum-mode": "ENABLED"}, partNumber=2)
            check((part.body, part.headers[f"x-amz-checksum-{name}"]) == (b"tail", of_parts[1]), str(part.headers))


def an_offloaded_object_is_restored(folder):
    with node_with_bucket(folder) as (_, api, watch, s3):
        s3("PUT", "/bucket/k", b"archived").expect(200)
        weir(api, "bucket", "close", "global")
        content = api.get("/api/v1/collections/bucket/entry", path="k")["content"]
        watch.wait_for(lambda event: event["kind"] == "content.active" and event["subject"] == content)
        api.post(f"/api/v1/contents/{content}/offload")
        watch.wait_until_offloaded(folder)
        head = s3("HEAD", "/bucket/k").headers
        check((head["weir-offloaded"], head["x-amz-restore"]) == ("true", None), str(head))
        request = b"<RestoreRequest><Days>1</Days></RestoreRequest>"
        s3("POST", "/bucket/missing", request, restore="").expect(404, "NoSuchKey")
        s3("POST", "/bucket/k", request, restore="").expect(202)
        watch.wait_for(lambda event: event["kind"] == "content.restored" and event["subject"] == content)
        head = s3("HEAD", "/bucket/k").headers
        check((head["weir-offloaded"], head["x-amz-restore"]) == (None, 'ongoing-request="false"'), str(head))
        s3("POST", "/bucket/k", request, restore="").expect(200)


def settings_that_weir_lacks_are_not_configured(folder):
    with node_with_bucket(folder) as (_, _, _, s3):
        for setting, code in [("policy", "NoSuchBucketPolicy"), ("website", "NoSuchWebsiteConfiguration"),
                              ("replication", "ReplicationConfigurationNotFoundError")]:
            s3("GET", "/bucket", **{setting: ""}).expect(404, code)
            s3("GET", "/missing", **{setting: ""}).expect(404, "NoSuchBucket")
            s3("PUT", "/bucket", b"{}", **{setting: ""}).expect(501, "NotImplemented")
            s3("DELETE", "/bucket", **{setting: ""}).expect(204)
        check(s3("GET", "/bucket", policyStatus="").texts("IsPublic") == ["false"], "the bucket is gone or public")


def a_write_can_depend_on_the_current_etag(folder):
    with node_with_bucket(folder) as (_, _, _, s3):
        first = s3("PUT", "/bucket/k", b"first", {"if-none-match": '"other"'}).expect(200).headers["etag"]
        s3("PUT", "/bucket/k", b"refused", {"if-none-match": f'"other", {first}'}).expect(412, "PreconditionFailed")
        s3("PUT", "/bucket/k", b"second", {"if-none-match": '"other"'}).expect(200)
        check(s3("GET", "/bucket/k").body == b"second", "the object was not replaced")
        upload = s3("POST", "/bucket/new", uploads="").texts("UploadId")[0]
        etag = s3("PUT", "/bucket/new", b"part", uploadId=upload, partNumber=1).headers["etag"]
        parts = f"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>".encode()
        s3("POST", "/bucket/new", parts, {"if-match": "*"}, uploadId=upload).expect(404, "NoSuchKey")
        s3("POST", "/bucket/new", parts, {"if-none-match": first}, uploadId=upload).expect(200)


def every_bucket_stays_private(folder):
    public, private = {"x-amz-acl": "public-read"}, {"x-amz-acl": "private"}
    with node_with_bucket(folder) as (_, _, _, s3):
        s3("PUT", "/site", headers=public).expect(200)
        s3("PUT", "/site/k", b"x", public).expect(501, "NotImplemented")
        s3("PUT", "/site/k", b"x").expect(200)
        for path in ("/site", "/site/k"):
            s3("PUT", path, headers=public, acl="").expect(501, "NotImplemented")
            s3("PUT", path, headers=private, acl="").expect(200)
            check(s3("GET", path, acl="").texts("AccessControlList/Grant/Permission") == ["FULL_CONTROL"], f"{path} has a grant")
            s3.send("GET", path, b"", {}).expect(403, "AccessDenied")
        check(s3("GET", "/site/k").body == b"x", "setting the ACL changed the object")


def an_acl_document_is_accepted_only_if_it_changes_nothing(folder):
    with node_with_bucket(folder) as (_, _, _, s3):
        s3("PUT", "/bucket/k", b"x").expect(200)
        for path in ("/bucket", "/bucket/k"):
            current = s3("GET", path, acl="").body
            s3("PUT", path, current, acl="").expect(200)
            s3("PUT", path, current, {"content-md5": encoded(bytes(16))}, acl="").expect(400, "BadDigest")
            grant = current[current.index(b"<Grant>"):current.index(b"</AccessControlList>")]
            everyone = (b"<Grant><Grantee><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee>"
                        b"<Permission>FULL_CONTROL</Permission></Grant>")
            for old, new in [(grant, grant + everyone), (grant, b""), (grant, grant.replace(b"<ID>", b"<ID>other")),
                             (b"FULL_CONTROL", b"READ"), (b"<Owner><ID>", b"<Owner><ID>other")]:
                for headers in ({}, {"x-amz-acl": "private"}):
                    s3("PUT", path, current.replace(old, new), headers, acl="").expect(501, "NotImplemented")


def every_response_has_its_own_request_id(folder):
    with node_with_bucket(folder) as (_, _, _, s3):
        errors = [s3("GET", "/bucket/k", headers={"origin": "https://app.example"}).expect(404), s3.send("GET", "/bucket").expect(403)]
        responses = [*errors, s3("PUT", "/bucket/k", b"x"), s3("GET", "/bucket/k"), s3("HEAD", "/bucket/k"), s3("GET", "/bucket")]
        ids = [response.headers["x-amz-request-id"] for response in responses]
        check(all(ids) and len(set(ids)) == len(ids), str(ids))
        check([error.texts("RequestId")[0] for error in errors] == ids[:2], str(errors))


if __name__ == "__main__":
    run_tests([a_form_stores_only_what_its_policy_allows, cors_rules_decide_which_pages_may_call,
               a_multipart_object_has_the_checksum_that_its_upload_named, an_offloaded_object_is_restored,
               settings_that_weir_lacks_are_not_configured, a_write_can_depend_on_the_current_etag, every_bucket_stays_private,
               an_acl_document_is_accepted_only_if_it_changes_nothing, every_response_has_its_own_request_id])
