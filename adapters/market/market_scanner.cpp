#include "adapters/market/market_scanner.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/json/external.hpp"
#include "messages/types/units.hpp"

#include <algorithm>

namespace weir::lotus {

market_scanner::market_scanner(std::set<address> clients) : clients_{std::move(clients)} {
  for (const auto& client : clients_)
    patterns_.push_back("0" + std::to_string(client.id()) + "\"");
}

status market_scanner::feed(std::string_view text) {
  for (const char c : text)
    WEIR_CHECK(step(c));
  return {};
}

status market_scanner::step(char c) {
  const bool is_structure = !in_string_;
  if (in_string_) {
    in_string_ = escaped_ || c != '"';
    escaped_ = !escaped_ && c == '\\';
  } else if (c == ' ' || c == '\n' || c == '\r' || c == '\t') {
    return {};
  } else if (c == '"') {
    in_string_ = true;
  } else if (c == '{' || c == '[') {
    ++depth_;
  } else if (c == '}' || c == ']') {
    if (depth_ == 0)
      return bad_answer("the list of deals is not valid JSON");
    --depth_;
  }
  if (in_result_ && is_structure && (depth_ == 1 || (depth_ == 2 && c == ','))) {
    WEIR_CHECK(end_member());
    in_result_ = depth_ == 2;
    if (in_result_)
      return {};
  }
  auto& item = in_result_ ? member_ : envelope_;
  if (item.size() == max_item_size)
    return fail(errc::too_large, "An entry in the chain node's list of deals is too large.");
  item.push_back(c);
  if (is_structure && !in_result_ && c == '{' && depth_ == 2)
    in_result_ = envelope_.ends_with(R"("result":{)");
  return {};
}

status market_scanner::end_member() {
  const auto names_client = [this](const std::string& pattern) { return member_.find(pattern) != std::string::npos; };
  if (std::ranges::none_of(patterns_, names_client)) {
    member_.clear();
    return {};
  }
  const auto parsed = json::parse_external("{" + std::exchange(member_, {}) + "}");
  const auto id =
      parsed && parsed->members.size() == 1 ? parse_number(parsed->members[0].first) : fail(errc::malformed);
  if (!id)
    return bad_answer("the list of deals has an invalid entry");
  WEIR_TRY(auto found, decoding([&] { return read_deal(parsed->members[0].second, deal_id{*id}); }));
  if (deals_.size() == max_deals)
    return fail(errc::too_large, "The clients have too many deals.", {}, std::to_string(max_deals));
  if (clients_.contains(found.client))
    deals_.push_back(std::move(found));
  return {};
}

result<std::vector<chain_deal>> market_scanner::finish(std::uint64_t request_id) {
  WEIR_TRY(const auto listed, parse_answer(envelope_, request_id));
  if (!listed->is_object() || !listed->members.empty())
    return bad_answer("the list of deals is not an object");
  return std::move(deals_);
}

} // namespace weir::lotus
