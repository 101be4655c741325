// The route of a warm provider that downloads pieces from other providers. Unlike Curio, it starts and retries a
// download when the client asks for the pull's state.
#include "adapters/devnet/chain/fevm.hpp"
#include "adapters/devnet/warm/warm_provider.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"
#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>

namespace weir::devnet {

namespace {

/// Curio's limits, in pieces that are neither complete nor failed.
constexpr std::size_t max_open_pulls = 120, max_open_pulls_of_lone_payer = 108, min_open_pulls_of_payer = 10;
constexpr unsigned max_pull_attempts = 3;
constexpr loop::milliseconds pull_budget{30 * 60'000}, pull_attempt_timeout{10 * 60'000}, pull_stall_timeout{120'000};
constexpr std::size_t max_remembered_pulls = 4096;

cid require_pulled_piece(const std::string& text) {
  auto piece = require_piece_cid_v2(text);
  const auto size = parse_piece_cid_v2(piece)->payload_size;
  if (size < warm::min_piece_bytes || size > warm::max_piece_bytes)
    throw pdp_refusal{400, "pieceCid: size " + std::to_string(size) + " is outside the limits"};
  return piece;
}

} // namespace

void warm_provider::validate_pull(const json::value& body, std::uint64_t set) const {
  const auto invalid = [](const std::string& why) { return pdp_refusal{400, "Validation error: " + why}; };
  const auto& items = body["pieces"].items;
  if (body["extraData"].text.empty())
    throw invalid("extraData is required");
  if (set == 0 && body["recordKeeper"].text.empty())
    throw invalid("recordKeeper is required when dataSetId is not provided or is 0");
  if (items.empty() || items.size() > warm::max_pieces_per_addition)
    throw invalid("a pull needs 1 to 40 pieces");
  std::set<std::pair<std::string, std::string>> seen;
  for (const auto& item : items) {
    const auto& source = item["sourceUrl"].text;
    if (!seen.emplace(item["pieceCid"].text, source).second)
      throw invalid("duplicate pieceCid/sourceUrl");
    if (!source.starts_with("https://") && !is_provider_url_(source))
      throw invalid("URL must use HTTPS scheme");
  }
}

warm_provider::pull warm_provider::authorize_pull(const json::value& body, std::uint64_t set) const {
  if (set != 0 && require_set(set).end != 0)
    throw pdp_refusal{409, "data set has been terminated"};
  pull made;
  std::vector<cid> pieces;
  for (const auto& item : body["pieces"].items) {
    pieces.push_back(require_pulled_piece(item["pieceCid"].text));
    made.push_back(std::make_shared<pull_item>(pull_item{pieces.back(), item["sourceUrl"].text, loop_.now()}));
  }
  const auto& chain = node_.chain();
  auto trial = chain.state().evm;
  const auto call = addition_call(set, set == 0 ? record_keeper_of(body) : eth_address{}, pieces, extra_data_of(body));
  const auto done = contracts::invoke(trial, block_at(chain.params(), head()), state().providers.at(id_).account,
                                      contracts::addresses().verifier, call);
  if (done.reverted)
    throw pdp_refusal{400, "extraData validation failed: " + revert_message(*done.reverted)};
  for (const auto& item : made)
    item->payer = trial->sets.at(set != 0 ? set : state().next_set).payer;
  return made;
}

std::size_t warm_provider::pieces_over_pull_limit(const pull& added) const {
  std::set<cid> all, own, others;
  const auto count = [&](const pull& items) {
    for (const auto& item : items) {
      if (!item->is_open())
        continue;
      all.insert(item->piece);
      (item->payer == added[0]->payer ? own : others).insert(item->piece);
    }
  };
  count(added);
  for (const auto& [key, items] : pulls_)
    count(items);
  if (all.size() > max_open_pulls)
    return all.size() - max_open_pulls;
  const auto unused = max_open_pulls_of_lone_payer - std::min(others.size(), max_open_pulls_of_lone_payer);
  return own.size() - std::min(own.size(), std::max(unused, min_open_pulls_of_payer));
}

http::response warm_provider::pull_pieces(const http::request&, const json::value& body) {
  if (is("no-pulls"))
    throw pdp_refusal{404, "404 page not found"};
  require_willing();
  const auto set = body.has("dataSetId") ? json::strict_u64(body["dataSetId"]) : std::optional<std::uint64_t>{0};
  if (!set)
    throw pdp_refusal{400, "Invalid request body: dataSetId must be a number"};
  validate_pull(body, *set);
  for (const auto& [known, items] : pulls_)
    for (const auto& item : items)
      if (item->is_open() && item->state != "inProgress" && loop_.now() - item->created > pull_budget)
        item->state = "failed";
  // The pieces and their sources are not part of the key.
  const auto key = ethereum::data_text(ethereum::keccak_256(extra_data_of(body)).data) + " " + std::to_string(*set)
                   + " " + body["recordKeeper"].text;
  if (!pulls_.contains(key)) {
    auto made = authorize_pull(body, *set);
    if (const auto excess = pieces_over_pull_limit(made); excess != 0) {
      auto refusal = http::response::text(429, "pull queue backpressure\n");
      refusal.fields.add("Retry-After", std::to_string(60 * std::min<std::size_t>(5, (excess + 9) / 10)));
      return refusal;
    }
    if (pulls_.size() >= max_remembered_pulls)
      pulls_.erase(std::ranges::min_element(pulls_, {}, [](const auto& row) { return row.second[0]->created; }));
    pulls_[key] = std::move(made);
  }
  auto pieces = json::array();
  std::set<std::string> states;
  for (const auto& item : pulls_[key]) {
    pieces.items.push_back(json::object({{"pieceCid", item->piece.text()}, {"status", item->state}}));
    states.insert(item->state);
    advance_pull(item);
  }
  std::string overall;
  for (const char* each : {"failed", "complete", "pending", "inProgress", "retrying"})
    overall = states.contains(each) ? each : overall;
  return http::response::json(200, json::object({{"status", overall}, {"pieces", std::move(pieces)}}).dump());
}

void warm_provider::advance_pull(const std::shared_ptr<pull_item>& item) {
  const auto key = *to_piece_cid_v1(item->piece);
  const auto size = parse_piece_cid_v2(item->piece)->payload_size;
  if (!item->is_open() || is("stall-pulls") || downloading_.contains(key))
    return;
  if (shelf_.size_of(key) == size && shelf_.renew_lease(key, head())) {
    not_added_[key] = loop_.now();
    item->state = "complete";
    return;
  }
  if (is("fail-pulls") || !is_provider_url_(item->source)) { // the devnet connects to no other host
    item->state = "failed";
    return;
  }
  item->state = "inProgress";
  downloading_.insert(key);
  http::client_request request;
  request.url = item->source;
  request.max_body = std::max<std::uint64_t>(size, 4096); // the text of an error may be longer than the piece
  request.timeout = pull_attempt_timeout;
  request.stall_timeout = pull_stall_timeout;
  const auto file = std::make_shared<incoming_piece>(shelf_.incoming_path(make_uuid()));
  const auto http_status = std::make_shared<int>(0);
  const auto on_data = [this, file, http_status](bytes_view data) {
    file->append(data);
    traffic_.pulled += *http_status == 200 ? data.size() : 0;
  };
  const auto on_end = [this, item, key, file, http_status](const status& read) {
    downloading_.erase(key);
    const bool is_transient = read ? *http_status == 429 || *http_status == 500 : read.error().code != errc::too_large;
    item->state = is_transient && ++item->attempts < max_pull_attempts ? "retrying" : "failed";
    if (!read || *http_status != 200)
      return;
    const auto received = file->finish();
    if (!received || piece_cid_v2(*received) != item->piece || !shelf_.take(*file, *received, head()))
      return;
    not_added_[key] = loop_.now();
    item->state = "complete";
  };
  pull_client_->stream(std::move(request),
                       {[http_status](const http::client_head& h) { *http_status = h.status; }, on_data, on_end});
}

} // namespace weir::devnet
