"""Stores a gzip file under headers that proxies like to drop or act on, and prints a presigned URL for it."""
import pathlib
import sys

import boto3

s3 = boto3.client("s3", endpoint_url=sys.argv[1])
where = {"Bucket": "headers", "Key": "packed"}
metadata = {"with_underscore": "1", "with.dot": "2", "long": "x" * 1900}
s3.create_bucket(Bucket=where["Bucket"])
s3.put_object(**where, Body=pathlib.Path(sys.argv[2]).read_bytes(), ContentEncoding="gzip", Metadata=metadata)
stored = s3.head_object(**where)["Metadata"]
assert metadata.items() <= {name.lower(): value for name, value in stored.items()}.items(), stored
print(s3.generate_presigned_url("get_object", where))
