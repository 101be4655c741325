#pragma once
// The two halves of cid::parse, which takes a CID as people paste it.
#include "messages/types/cid.hpp"

namespace weir {

/// Returns "CID" or "CID/path" of text that may begin with spaces and "/ipfs/", "ipfs://" or a gateway's
/// "https://HOST/ipfs/". Spaces at the end are removed unless they may belong to a file name.
std::string_view strip_ipfs_prefix(std::string_view text);

/// Reads a CID and nothing else, for formats that allow no prefix or spaces: version 0, or version 1 in any
/// multibase that Kubo reads. Case does not count in base 16, 32 and 36. errc::invalid_cid otherwise.
result<cid> decode_cid(std::string_view text);

} // namespace weir
