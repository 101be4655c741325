#pragma once
// Feeds of provider metrics in Pando's format: a chain of signed DAG-JSON entries, served as go-legs does over HTTP.
// URL/head names the newest entry and URL/CID returns one. docs/reference/replication.md describes the payload.
// Sources: github.com/kenlabs/pando pkg/types/schema, and github.com/filecoin-project/go-legs httpsync.

#include "adapters/datasets/web.hpp"
#include "adapters/libp2p/core/keys.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::datasets {

inline constexpr std::size_t max_source_providers = 50'000;

/// A name has 1 to 64 letters, digits and underscores. A value has 1 to 128 bytes.
bool is_valid_metric(const metric& m);
/// Nothing unless the text is an f0 address.
std::optional<address> parse_provider_id(std::string_view text);

result<feed_entry> sign_feed_entry(const libp2p::identity& key, const std::vector<provider_metrics>& rows,
                                   const cid& previous);

/// Reads at most 32 entries, back to one in `known`. errc::signature unless `publisher` signed the head and each entry.
result<metric_update> read_feed(web& net, const std::string& url, const libp2p::peer_id& publisher,
                                const std::vector<cid>& known);

} // namespace weir::datasets
