#include "messages/types/error.hpp"

#include <array>

namespace weir {

namespace {

using enum errc;
constexpr auto failed = rpc_kind::failed;
constexpr auto disconnected = rpc_kind::disconnected;
constexpr auto unimplemented = rpc_kind::unimplemented;
constexpr auto busy = rpc_kind::overloaded;

constexpr std::array catalogue{
    error_info{none, "none", 200, 0, failed, false, "No error."},
    error_info{usage, "usage", 400, 2, failed, false, "The command line is invalid. See --help."},
    error_info{invalid_argument, "invalid-argument", 400, 1, failed, false, "A field has an invalid value."},
    error_info{malformed, "malformed", 400, 1, failed, false, "The input cannot be parsed."},
    error_info{invalid_cid, "invalid-cid", 400, 1, failed, false, "The CID is invalid."},
    error_info{invalid_path, "invalid-path", 404, 1, failed, false, "The path cannot be resolved."},
    error_info{invalid_range, "invalid-range", 416, 1, failed, false, "The requested byte range cannot be satisfied."},
    error_info{too_large, "too-large", 413, 1, failed, false, "The input exceeds a size limit."},
    error_info{unauthenticated, "unauthenticated", 401, 1, failed, false, "A valid access token is required."},
    error_info{forbidden, "forbidden", 403, 1, failed, false, "The token does not have permission for this request."},
    error_info{not_found, "not-found", 404, 1, failed, false, "The requested object was not found."},
    error_info{already_exists, "already-exists", 409, 1, failed, false, "An object with this name already exists."},
    error_info{unsupported, "unsupported", 501, 1, unimplemented, false, "The operation is not supported."},
    error_info{precondition, "precondition", 409, 1, failed, false,
               "The object's current state does not allow this operation."},
    error_info{conflict, "conflict", 409, 1, failed, true,
               "The object was changed concurrently. Read it again and retry."},
    error_info{not_leader, "not-leader", 503, 1, disconnected, true,
               "This node is not the leader. Retry the write on another node."},
    error_info{outcome_unknown, "outcome-unknown", 503, 1, disconnected, true,
               "The write may or may not have been applied. Read the record before retrying."},
    error_info{compacted, "compacted", 410, 1, failed, false,
               "The revision was compacted. Start from the oldest available revision."},
    error_info{disk_full, "disk-full", 507, 1, busy, true,
               "The disk is full or a quota is exhausted. Free some space and retry."},
    error_info{io, "io", 500, 1, failed, true, "A read or write failed in the operating system."},
    error_info{corrupt, "corrupt", 500, 1, failed, false, "The data does not match its checksum, CID or format."},
    error_info{changed, "changed", 409, 1, failed, true, "The file changed while it was being read. Add it again."},
    error_info{data_in_use, "data-in-use", 409, 1, failed, true, "The data folder is in use by another process."},
    error_info{data_too_new, "data-too-new", 409, 1, failed, false,
               "The data folder was written by a newer version of Weir. Run that version."},
    error_info{wrong_network, "wrong-network", 409, 1, failed, false,
               "The data folder belongs to a different network."},
    error_info{overloaded, "overloaded", 503, 1, busy, true, "The node is busy. Retry later."},
    error_info{timeout, "timeout", 504, 1, busy, true, "The operation timed out."},
    error_info{cancelled, "cancelled", 409, 1, failed, false, "The operation was cancelled."},
    error_info{shutting_down, "shutting-down", 503, 1, disconnected, true, "The node is shutting down."},
    error_info{unreachable, "unreachable", 502, 1, disconnected, true, "The peer is unreachable."},
    error_info{protocol, "protocol", 502, 1, failed, false, "The peer's response violates the protocol."},
    error_info{no_network, "no-network", 409, 1, failed, false,
               "No chain is configured. Start the node with --devnet or --chain."},
    error_info{chain_error, "chain-error", 502, 1, failed, true, "The chain node returned an error."},
    error_info{out_of_sync, "out-of-sync", 503, 1, disconnected, true,
               "The chain node is out of sync. Wait until it has caught up."},
    error_info{deal_rejected, "deal-rejected", 409, 1, failed, false, "The provider rejected the deal proposal."},
    error_info{no_providers, "no-providers", 409, 1, failed, true, "Not enough providers are eligible."},
    error_info{insufficient_funds, "insufficient-funds", 402, 1, failed, true,
               "The wallet or its escrow has insufficient funds."},
    error_info{price_too_high, "price-too-high", 409, 1, failed, false,
               "The provider's price exceeds the price limit."},
    error_info{signature, "signature", 400, 1, failed, false, "The signature is invalid."},
    error_info{internal, "internal", 500, 1, failed, false,
               "An internal error occurred. Please report it as a bug in Weir."},
    error_info{needs_approval, "needs-approval", 409, 1, failed, false,
               "The piece is mostly padding and needs approval."},
    error_info{over_budget, "over-budget", 402, 1, failed, true, "The deals would exceed the node's budget."},
    error_info{rate_limited, "rate-limited", 429, 1, busy, false, "Too many attempts have failed. Try again later."},
    error_info{no_quorum, "no-quorum", 503, 1, disconnected, true,
               "This member cannot reach a majority of the cluster, so it accepts no writes."},
    error_info{no_vault, "no-vault", 409, 1, failed, false, "No vault on another disk takes the data."},
};
static_assert(catalogue.size() == static_cast<std::size_t>(errc_count), "a code without an entry");

constexpr bool in_order() {
  for (std::size_t i = 0; i < catalogue.size(); ++i)
    if (catalogue[i].code != static_cast<errc>(i))
      return false;
  return true;
}
static_assert(in_order(), "the catalogue follows the order of the enumeration");

} // namespace

std::span<const error_info> error_catalogue() {
  return catalogue;
}

const error_info& info(errc code) {
  auto index = static_cast<std::size_t>(code);
  return index < catalogue.size() ? catalogue[index] : catalogue[static_cast<std::size_t>(internal)];
}

std::string_view to_string(errc code) {
  return info(code).name;
}

errc errc_from_name(std::string_view name) {
  for (const auto& entry : catalogue)
    if (entry.name == name)
      return entry.code;
  return internal;
}

std::string to_string(const error& e) {
  std::string out{to_string(e.code)};
  out += ": ";
  out += e.message.empty() ? std::string{info(e.code).title} : e.message;
  if (!e.value.empty())
    out += " (value: " + e.value + (e.limit.empty() ? ")" : ", limit: " + e.limit + ")");
  else if (!e.limit.empty())
    out += " (limit: " + e.limit + ")";
  return out;
}

} // namespace weir
