#!/usr/bin/env python3
"""The S3 API on the wire. tests/interop/s3_test.py runs real clients against it."""
import base64
import hashlib

from support.clients.s3 import EMPTY_HASH, S3, Signer
from support.harness import check, run_tests, weir
from support.node.s3 import LARGE, client, node_with_bucket

# The check values of the CRC catalogue, which are those of the text "123456789".
CHECKSUMS = {"crc32": "cbf43926", "crc32c": "e3069283", "crc64nvme": "ae8b14860a799888",
             "sha1": hashlib.sha1(b"123456789").hexdigest(), "sha256": hashlib.sha256(b"123456789").hexdigest()}


def only_valid_signatures_get_in(folder):
    with node_with_bucket(folder) as (node, api, _, s3):
        s3("PUT", "/bucket/k", b"secret").expect(200)
        s3.send("GET", "/bucket/k").expect(403, "AccessDenied")
        S3(node.addresses["s3"], s3.access_key, "wrong")("GET", "/bucket/k").expect(403, "SignatureDoesNotMatch")
        plain = {"x-amz-content-sha256": EMPTY_HASH}
        old = s3.signed(Signer(s3.secret, 3600), "GET", "/bucket/k", {}, plain)
        s3.send("GET", "/bucket/k", b"", old).expect(403, "RequestTimeTooSkewed")
        s3.send("DELETE", "/bucket/k", b"", s3.signed(Signer(s3.secret), "GET", "/bucket/k", {}, plain)).expect(403)
        check(s3("GET", "/k", headers={"host": "bucket.s3.test"}).body == b"secret", "the host does not name the bucket")

        url = s3.presign("GET", "/bucket/k")
        check(s3.send("GET", url).body == b"secret", "a presigned URL does not work")
        s3.send("GET", url.replace("Expires=600", "Expires=601")).expect(403, "SignatureDoesNotMatch")
        s3.send("GET", s3.presign("GET", "/bucket/k", 60, 61)).expect(403, "AccessDenied")
        s3.send("GET", s3.presign("GET", "/bucket/k", 0)).expect(403, "AccessDenied")
        s3.send("PUT", s3.presign("PUT", "/bucket/up"), b"", {"x-amz-copy-source": "bucket/k"}).expect(403, "AccessDenied")
        s3.send("PUT", s3.presign("PUT", "/bucket/up"), b"up").expect(200)

        reader = client(node, api, "--read-only")
        reader("GET", "/bucket/k").expect(200)
        reader("DELETE", "/bucket/k").expect(403, "AccessDenied")
        weir(api, "user", "create", "ann")
        ann = client(node, api, "--owner", "ann")
        collection = api.get("/api/v1/collections/bucket")["id"]
        for name in ("bucket", collection):
            ann("GET", f"/{name}/k").expect(404, "NoSuchBucket")
        ann("PUT", "/bucket").expect(200)
        ann("PUT", "/bucket/stolen", headers={"x-amz-copy-source": f"{collection}/k"}).expect(404, "NoSuchBucket")
        check(ann("GET", "/bucket").texts("Contents/Key") == [], "two owners share a bucket")
        api.request("PATCH", "/api/v1/users/ann", {"disabled": True})
        ann("GET", "/").expect(403, "AccessDenied")

        shown = str(weir(api, "s3", "key", "ls")) + str(api.get("/api/v1/events", limit=500)) + node.log.read_text()
        check(s3.access_key in shown and s3.secret not in shown, "the secret is shown again")
        weir(api, "s3", "key", "rm", s3.access_key)
        s3.send("GET", url).expect(403, "InvalidAccessKeyId")


def a_body_is_stored_only_if_it_is_what_was_signed(folder):
    with node_with_bucket(folder) as (_, api, _, s3):
        def streamed(chunks, trailer="", damage=lambda body: body):
            headers = {"x-amz-content-sha256": "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" + ("-TRAILER" if trailer else ""),
                       "content-encoding": "aws-chunked", "x-amz-decoded-content-length": str(sum(map(len, chunks)))}
            headers.update({"x-amz-trailer": trailer.partition(":")[0]} if trailer else {})
            signer = Signer(s3.secret)
            headers = s3.signed(signer, "PUT", "/bucket/k", {}, headers)
            return s3.send("PUT", "/bucket/k", damage(signer.chunked(chunks, trailer)), headers)

        for name, value in CHECKSUMS.items():
            header, value = "x-amz-checksum-" + name, base64.b64encode(bytes.fromhex(value)).decode()
            streamed([b"1", b"23456789"], f"{header}:{value}").expect(200)
            read = s3("GET", "/bucket/k", headers={"x-amz-checksum-mode": "ENABLED"})
            check((read.body, read.headers[header], read.headers["content-encoding"]) == (b"123456789", value, None), str(read))
            streamed([b"123456780"], f"{header}:{value}").expect(400, "BadDigest")
            s3("PUT", "/bucket/k", b"other", {header: value}).expect(400, "BadDigest")
        streamed([b"hello"], damage=lambda body: body.replace(b"hello", b"jello")).expect(403, "SignatureDoesNotMatch")
        streamed([b"hello"], damage=lambda body: body[:body.index(b"\r\n0;") + 2]).expect(400, "IncompleteBody")
        streamed([b"x"], "x-amz-checksum-crc32:AAAAAA==", lambda body: body.replace(b"AAAAAA==", b"jNwWgw==")).expect(403)
        s3("PUT", "/bucket/k", LARGE, {"x-amz-content-sha256": EMPTY_HASH}).expect(400, "XAmzContentSHA256Mismatch")
        s3("PUT", "/bucket/k", b"x", {"content-md5": base64.b64encode(bytes(16)).decode()}).expect(400, "BadDigest")
        s3("PUT", "/bucket/k", b"<Policy/>", acl="").expect(501, "NotImplemented")
        s3("PUT", "/bucket/k", b"x", {"x-amz-server-side-encryption": "AES256"}).expect(501, "NotImplemented")
        s3("DELETE", "/bucket/k", somethingNew="").expect(501, "NotImplemented")
        check(s3("GET", "/bucket/k").body == b"123456789", "a refused request changed the object")

        put = streamed([LARGE[at:at + 65536] for at in range(0, len(LARGE), 65536)]).expect(200)
        check(put.headers["etag"] == f'"{hashlib.md5(LARGE).hexdigest()}"', "the ETag is not the MD5")
        check(s3("HEAD", "/bucket/k").headers["x-amz-meta-cid"] == api.upload("same", {"": LARGE})["cid"], "another CID")


def objects_are_listed_read_copied_and_deleted(folder):
    with node_with_bucket(folder) as (_, api, _, s3):
        s3("PUT", "/Bad_Name").expect(400, "InvalidBucketName")
        keys = ["../up", "a b+c&<\r", "d//e", "d/f", "d/g/", "é"]
        for key in keys:
            s3("PUT", "/bucket/" + key, key.encode(), {"content-type": "text/x", "x-amz-meta-colour": "red"}).expect(200)
        s3("PUT", "/bucket/" + "k" * 1025).expect(400, "KeyTooLongError")
        check(s3("GET", "/").texts("Buckets/Bucket/Name") == ["bucket"], "the bucket is not listed")
        check(s3("GET", "/bucket").texts("Contents/Key") == keys, "keys do not stay as they are")
        first = s3("GET", "/bucket", list_type=2, delimiter="/", max_keys=3, encoding_type="url")
        check(first.texts("CommonPrefixes/Prefix") + first.texts("Contents/Key") == ["../", "d/", "a%20b%2Bc%26%3C%0D"], str(first))
        rest = s3("GET", "/bucket", list_type=2, delimiter="/", continuation_token=first.texts("NextContinuationToken")[0])
        check(rest.texts("KeyCount") + rest.texts("Contents/Key") + rest.texts("IsTruncated") == ["1", "é", "false"], str(rest))
        s3("GET", "/bucket", max_keys="-1").expect(400, "InvalidArgument")

        read = s3("GET", "/bucket/d//e", headers={"range": "bytes=1-2"}).expect(206)
        check((read.body, read.headers["content-type"], read.headers["x-amz-meta-colour"]) == (b"//", "text/x", "red"), str(read))
        s3("GET", "/bucket/d//e", headers={"range": "bytes=4-"}).expect(416, "InvalidRange")
        s3("GET", "/bucket/d/e").expect(404, "NoSuchKey")
        etag = read.headers["etag"]
        for header, value, status in [("if-none-match", etag, 304), ("if-match", '"x"', 412), ("if-match", etag, 200),
                                      ("if-modified-since", read.headers["last-modified"], 304),
                                      ("if-unmodified-since", "Sat, 29 Oct 1994 19:43:31 GMT", 412)]:
            s3("GET", "/bucket/d//e", headers={header: value}).expect(status)
        s3("PUT", "/bucket/d//e", b"new", {"if-none-match": "*"}).expect(412, "PreconditionFailed")
        s3("PUT", "/bucket/d//e", b"new", {"if-match": '"x"'}).expect(412, "PreconditionFailed")
        s3("PUT", "/bucket/d//e", b"new", {"if-match": etag}).expect(200)

        s3("PUT", "/bucket/copy", headers={"x-amz-copy-source": "/bucket/%C3%A9", "x-amz-metadata-directive": "REPLACE",
                                           "x-amz-meta-colour": "blue"}).expect(200)
        s3("POST", "/bucket", b"<Delete><Object>", delete="").expect(400, "MalformedXML")
        listed = "".join(f"<Object><Key>{''.join(f'&#{ord(c)};' for c in key)}</Key></Object>" for key in keys)
        check(s3("POST", "/bucket", f"<Delete>{listed}</Delete>".encode(), delete="").texts("Deleted/Key") == keys, "not all")
        copy = s3("GET", "/bucket/copy")
        check((copy.body, copy.headers["x-amz-meta-colour"]) == ("é".encode(), "blue"), str(copy))
        s3("DELETE", "/bucket").expect(409, "BucketNotEmpty")
        for _ in range(2):
            s3("DELETE", "/bucket/copy").expect(204)
        s3("DELETE", "/bucket").expect(204)
        check(not api.get("/api/v1/contents")["items"], "deleted objects keep their contents")


def a_multipart_object_gets_deals_and_is_read_after_it_was_offloaded(folder):
    with node_with_bucket(folder) as (_, api, watch, s3):
        def complete(upload, parts):
            listed = "".join(f"<Part><PartNumber>{n}</PartNumber><ETag>{etag}</ETag></Part>" for n, etag in parts)
            return s3("POST", "/bucket/big", f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode(), uploadId=upload)

        s3("PUT", "/bucket/source", b"head" + LARGE).expect(200)
        upload, dropped = (s3("POST", "/bucket/big", uploads="").texts("UploadId")[0] for _ in range(2))
        source = {"x-amz-copy-source": "bucket/source", "x-amz-copy-source-range": f"bytes=4-{len(LARGE) + 3}"}
        one = s3("PUT", "/bucket/big", headers=source, uploadId=upload, partNumber=1).texts("ETag")[0]
        two, three = (s3("PUT", "/bucket/big", b"tail", uploadId=upload, partNumber=n).headers["etag"] for n in (2, 3))
        parts = s3("GET", "/bucket/big", uploadId=upload, part_number_marker=1, max_parts=1)
        check(parts.texts("Part/PartNumber") + parts.texts("IsTruncated") == ["2", "true"], str(parts))
        s3("DELETE", "/bucket/big", uploadId=dropped).expect(204)
        s3("PUT", "/bucket/big", b"late", uploadId=dropped, partNumber=1).expect(404, "NoSuchUpload")
        check(s3("GET", "/bucket", uploads="").texts("Upload/UploadId") == [upload], "the uploads are not listed")
        complete(upload, [(3, three), (1, one)]).expect(400, "InvalidPartOrder")
        complete(upload, [(1, two)]).expect(400, "InvalidPart")
        complete(upload, [(2, two), (3, three)]).expect(400, "EntityTooSmall")
        etag = hashlib.md5(hashlib.md5(LARGE).digest() + hashlib.md5(b"tail").digest()).hexdigest()
        for _ in range(2):
            check(complete(upload, [(1, one), (3, three)]).texts("ETag") == [f'"{etag}-2"'], "another ETag than S3's")
        check(s3("GET", "/bucket/big", partNumber=2).expect(206).body == b"tail", "partNumber selects other bytes")

        s3("DELETE", "/bucket/source").expect(204)
        s3("PUT", "/bucket/small", b"small").expect(200)
        weir(api, "bucket", "close", "global")
        for entry in api.get("/api/v1/collections/bucket/entries")["items"]:
            watch.wait_for(lambda event, id=entry["content"]: event["kind"] == "content.active" and event["subject"] == id)
            api.post(f"/api/v1/contents/{entry['content']}/offload")
        watch.wait_until_offloaded(folder)
        check(s3("GET", "/bucket/small").body == b"small", "a small offloaded object has other bytes")
        check(s3("GET", "/bucket/big").body == LARGE + b"tail", "a large offloaded object has other bytes")


if __name__ == "__main__":
    run_tests([only_valid_signatures_get_in, a_body_is_stored_only_if_it_is_what_was_signed,
               objects_are_listed_read_copied_and_deleted, a_multipart_object_gets_deals_and_is_read_after_it_was_offloaded])
