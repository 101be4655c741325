#!/usr/bin/env python3
"""S3: text stays text, metadata stays the user's, and the checksums of multipart uploads are verified."""
import base64
import hashlib
import zlib

from support.clients.s3 import Signer, query_text
from support.harness import check, run_tests
from support.node.s3 import LARGE, node_with_bucket


def encoded(digest):
    return base64.b64encode(digest).decode()


def crc32(data):
    return zlib.crc32(data).to_bytes(4, "big")


def presigned(s3, method, path, extra):
    signer = Signer(s3.secret)
    query = {"X-Amz-Algorithm": "AWS4-HMAC-SHA256", "X-Amz-Credential": f"{s3.access_key}/{signer.scope}",
             "X-Amz-Date": signer.time, "X-Amz-Expires": 600, "X-Amz-SignedHeaders": "host", **extra}
    query["X-Amz-Signature"] = signer.sign_request(method, path, query, {"host": s3.host}, "UNSIGNED-PAYLOAD")
    return f"{path}?{query_text(query)}"


def headers_and_xml_hold_no_control_characters(folder):
    with node_with_bucket(folder) as (_, _, _, s3):
        for name in ("x-amz-meta-a\r\nset-cookie", "x-amz-meta-a b", "x-amz-meta-a:"):
            s3.send("PUT", presigned(s3, "PUT", "/bucket/k", {name: "1"}), b"data").expect(400, "InvalidArgument")
        s3.send("PUT", presigned(s3, "PUT", "/bucket/k", {"x-amz-meta-a": "1"}), b"data").expect(200)
        s3("GET", "/bucket/k", response_content_disposition="a\x1b[2J").expect(400, "InvalidArgument")
        for key in ("a\x1b", "a b", "a\uffff"):
            s3("PUT", "/bucket/" + key, b"x").expect(200)
        listed = []
        for _ in range(5):
            listed += s3("GET", "/bucket", max_keys=1, marker=listed[-1] if listed else "").texts("Contents/Key")
        check(listed == ["a%1B", "a b", "a%EF%BF%BF", "k"], f"the pages have {listed}")
        check(s3("GET", "/bucket", prefix=b"\xff\x01").texts("Prefix") == ["%FF%01"], "a prefix that is not UTF-8")


def a_copy_source_is_decoded_like_a_query_and_a_cid_of_the_user_is_kept(folder):
    with node_with_bucket(folder) as (_, api, _, s3):
        s3("PUT", "/bucket/a b", b"space", {"x-amz-meta-cid": "customer 7"}).expect(200)
        s3("PUT", "/bucket/a+b", b"plus").expect(200)
        for source, data, own in (("a+b", b"space", "customer 7"), ("a%2Bb", b"plus", None)):
            s3("PUT", "/bucket/copy", headers={"x-amz-copy-source": "bucket/" + source}).expect(200)
            copy, cid = s3("GET", "/bucket/copy"), api.upload("same", {"": data})["cid"]
            check(copy.body == data, f"{source} copied {copy.body!r}")
            check(copy.headers.get_all("x-amz-meta-cid") == [own or cid] and copy.headers["weir-cid"] == cid, str(copy.headers))


def reflected_crc(data, polynomial, size):
    crc = mask = (1 << 8 * size) - 1
    table = []
    for entry in range(256):
        for _ in range(8):
            entry = entry >> 1 ^ (polynomial if entry & 1 else 0)
        table.append(entry)
    for byte in data:
        crc = crc >> 8 ^ table[(crc ^ byte) & 255]
    return (crc ^ mask).to_bytes(size, "big")


def a_multipart_upload_is_completed_only_with_the_right_checksum(folder):
    parts = [LARGE[:5 << 20], LARGE[5 << 20:]]
    composite = encoded(hashlib.sha256(b"".join(hashlib.sha256(part).digest() for part in parts)).digest())
    with node_with_bucket(folder) as (_, _, _, s3):
        def begin():
            """Only the second part is sent with a checksum."""
            upload = s3("POST", "/bucket/k", uploads="").texts("UploadId")[0]
            sums = [{}, {"x-amz-checksum-crc32": encoded(crc32(parts[1]))}]
            tags = [s3("PUT", "/bucket/k", part, sums[i], uploadId=upload, partNumber=i + 1).expect(200).headers["etag"]
                    for i, part in enumerate(parts)]

            def complete(headers, of_first=""):
                listed = "".join(f"<Part><PartNumber>{i + 1}</PartNumber><ETag>{tag}</ETag>{'' if i else of_first}</Part>"
                                 for i, tag in enumerate(tags))
                return s3("POST", "/bucket/k", f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode(),
                          headers, uploadId=upload)
            return complete

        complete, right = begin(), encoded(crc32(LARGE))
        complete({"x-amz-checksum-crc32": encoded(crc32(b"other"))}).expect(400, "BadDigest")
        complete({"x-amz-checksum-crc32": right, "x-amz-checksum-type": "COMPOSITE"}).expect(400, "BadDigest")
        complete({"x-amz-checksum-sha256": composite + "-3"}).expect(400, "BadDigest")
        complete({"x-amz-mp-object-size": "1"}).expect(400, "InvalidRequest")
        complete({}, f"<ChecksumCRC32>{right}</ChecksumCRC32>").expect(400, "InvalidPart")
        s3("HEAD", "/bucket/k").expect(404)
        for name, value in (("crc32", right), ("sha256", composite + "-2"),
                            ("crc32c", encoded(reflected_crc(LARGE, 0x82f63b78, 4))),
                            ("crc64nvme", encoded(reflected_crc(LARGE, 0x9a6c9329ac4bc9b5, 8)))):
            begin()({"x-amz-checksum-" + name: value, "x-amz-mp-object-size": str(len(LARGE))}).expect(200)
            kept = s3("HEAD", "/bucket/k", headers={"x-amz-checksum-mode": "ENABLED"}).headers["x-amz-checksum-" + name]
            check(kept == value, f"the object has the {name} {kept}")
        for name in ("md5", "sha512"):
            header = {"x-amz-checksum-" + name: encoded(hashlib.new(name, b"data").digest())}
            s3("PUT", "/bucket/small", b"data", header).expect(200)
            s3("PUT", "/bucket/small", b"other", header).expect(400, "BadDigest")


if __name__ == "__main__":
    run_tests([headers_and_xml_hold_no_control_characters, a_copy_source_is_decoded_like_a_query_and_a_cid_of_the_user_is_kept,
               a_multipart_upload_is_completed_only_with_the_right_checksum])
