#pragma once
// The pages that the gateway generates: folder listings and previews of IPLD blocks. Every name and value is escaped.
#include "adapters/gateway/request.hpp"
#include "storage/unixfs/tree_reader.hpp"

namespace weir::gateway {

/// Part of the ETag of a generated page. Raise it whenever the HTML changes.
inline constexpr std::string_view html_version = "2";

/// A listing is its header, a row for each entry, and the footer. The request's path ends with a slash.
std::string listing_header(const request& r);
std::string listing_row(const request& r, const unixfs::directory_link& entry);
std::string_view listing_footer();

/// Shows a CBOR or JSON block as DAG-JSON, cut off after 256 KiB, with its first 1,000 links.
std::string block_preview(const request& r, const cid& id, bytes_view block);

} // namespace weir::gateway
