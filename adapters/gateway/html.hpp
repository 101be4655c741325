#pragma once
// The pages that the gateway generates: folder listings and previews of IPLD blocks. Every name and value is escaped.
// `url_path` is the decoded path of the request, such as "/ipfs/CID/a/".
#include "storage/unixfs/tree_reader.hpp"

namespace weir::gateway {

/// Part of the ETag of a generated page. Raise it whenever the HTML changes.
inline constexpr std::string_view html_version = "1";

/// A listing is its header, a row for each entry, and the footer. `url_path` ends with a slash.
std::string listing_header(std::string_view url_path);
std::string listing_row(std::string_view url_path, const unixfs::directory_link& entry);
std::string_view listing_footer();

/// Shows a CBOR or JSON block as DAG-JSON, cut off after 256 KiB, with its first 1,000 links.
std::string block_preview(std::string_view url_path, const cid& id, bytes_view block);

} // namespace weir::gateway
