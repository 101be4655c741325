"""Uses the S3 endpoint in the first argument with boto3. The credentials come from the environment."""
import io
import random
import sys
import urllib.request

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError


def client(**config: object):
    return boto3.client("s3", endpoint_url=sys.argv[1], config=Config(retries={"max_attempts": 0}, **config))


def error_of(action, **arguments: object) -> str:
    try:
        action(**arguments)
    except ClientError as refused:
        return refused.response["Error"]["Code"]
    return "no error"


s3 = client()
s3.create_bucket(Bucket="boto")
keys = sorted(["plain", "a b+c/é%2F?#.txt", "dir/", "dir//x", "../up", "control\x01\r\n"])
for key in keys:
    s3.put_object(Bucket="boto", Key=key, Body=key.encode(), Metadata={"colour": "dark  red"}, ChecksumAlgorithm="SHA256")
    read = s3.get_object(Bucket="boto", Key=key, ChecksumMode="ENABLED")
    assert read["Body"].read() == key.encode() and read["ChecksumSHA256"], read
    metadata = {name.lower() if "--any-case" in sys.argv else name: value for name, value in read["Metadata"].items()}
    assert metadata["colour"] == "dark  red" and metadata["cid"].startswith("bafk"), read
for listing, member in (("list_objects", "Contents"), ("list_objects_v2", "Contents"), ("list_object_versions", "Versions")):
    pages = s3.get_paginator(listing).paginate(Bucket="boto", PaginationConfig={"PageSize": 2})
    assert [item["Key"] for page in pages for item in page[member]] == keys, listing

large = random.Random(1).randbytes((17 << 20) + 1)
s3.upload_fileobj(io.BytesIO(large), "boto", "large")
s3.copy({"Bucket": "boto", "Key": "large"}, "boto", "copy")
back = io.BytesIO()
s3.download_fileobj("boto", "copy", back)
assert back.getvalue() == large
assert s3.head_object(Bucket="boto", Key="large")["ETag"].endswith('-3"')

for version in (None, "s3", "s3v4"):
    signer = client(signature_version=version)
    where = {"Bucket": "boto", "Key": "pre signed+"}
    put = urllib.request.Request(signer.generate_presigned_url("put_object", {**where, "ContentType": "text/x"}),
                                 str(version).encode(), {"Content-Type": "text/x"}, method="PUT")
    urllib.request.urlopen(put).close()
    with urllib.request.urlopen(signer.generate_presigned_url("get_object", {**where, "ResponseContentType": "a/b"})) as read:
        assert (read.read(), read.headers["Content-Type"]) == (str(version).encode(), "a/b")
    assert signer.list_objects(Bucket="boto", Prefix="pre")["Contents"][0]["Key"] == where["Key"]
    form = signer.generate_presigned_post(**where)
    fields = [*form["fields"].items(), ("file", "posted")]
    body = "".join(f'--B\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n' for name, value in fields) + "--B--"
    urllib.request.urlopen(urllib.request.Request(form["url"], body.encode(), {"Content-Type": "multipart/form-data; boundary=B"})).close()
    assert signer.get_object(**where)["Body"].read() == b"posted"
    signer.delete_object(**where)

assert error_of(s3.get_object, Bucket="boto", Key="missing") == "NoSuchKey"
assert error_of(s3.put_object, Bucket="boto", Key="plain", Body=large, IfNoneMatch="*") == "PreconditionFailed"
assert error_of(s3.put_bucket_policy, Bucket="boto", Policy="{}") == "NotImplemented"
s3.delete_object(Bucket="boto", Key="control\x01\r\n")
s3.delete_objects(Bucket="boto", Delete={"Objects": [{"Key": item["Key"]} for item in s3.list_objects_v2(Bucket="boto")["Contents"]]})
s3.delete_bucket(Bucket="boto")
assert s3.list_buckets()["Buckets"] == []

s3.create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
where = {"Bucket": "locked", "Key": "k"}
version = s3.put_object(**where, Body=b"kept", Tagging="a=b", ObjectLockLegalHoldStatus="ON")["VersionId"]
assert s3.delete_object(**where)["DeleteMarker"]
assert error_of(s3.delete_object, **where, VersionId=version) == "AccessDenied"
assert s3.get_object_tagging(**where, VersionId=version)["TagSet"] == [{"Key": "a", "Value": "b"}]
assert s3.get_object_attributes(**where, VersionId=version, ObjectAttributes=["ObjectSize"])["ObjectSize"] == 4
