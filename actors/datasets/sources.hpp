#pragma once
// Which sources the node may read. Both functions can block on a network file system, so call them on the pool.

#include "messages/actors/dataset_backends.hpp"

namespace weir::datasets {

/// Returns the path without links, if it is a folder under a --reference-root, or with `or_file` a regular file.
result<std::string> allowed_source(const dataset_backends& backends, const std::string& given, bool or_file = false);
/// The same, or an S3 prefix. That needs no root, because the operator has configured its endpoint and credentials.
result<std::string> allowed_dataset_source(const dataset_backends& backends, const std::string& given);

} // namespace weir::datasets
