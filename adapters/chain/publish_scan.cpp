#include "adapters/chain/publish_scan.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/json/build.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"

#include <algorithm>
#include <set>

namespace weir::lotus {

namespace market = filecoin::market;

namespace {

constexpr std::size_t messages_at_once = 8;
constexpr epoch_delta may_change = 20;

rpc_call messages_call(epoch from) {
  auto wanted = json::object({{"To", filecoin::to_text(address::from_id(market::actor_id))}, {"From", nullptr}});
  return {"StateListMessages", json::array({std::move(wanted), json::array(), from.value}).dump(),
          call_kind::slow_read};
}

rpc_call message_call(const cid& id) {
  return {"ChainGetMessage", json::array({json::object({{"/", id.text()}})}).dump(), call_kind::read};
}

std::vector<cid> read_cids(const json::value& j) {
  std::vector<cid> out;
  for_each(j, [&](const json::value& c) { out.push_back(read_cid(c)); });
  return out;
}

/// Nothing of a message that does something else.
std::optional<bytes> read_publish_params(const json::value& j) {
  if (read_uint(member(j, "Method")) != market::publish_storage_deals)
    return std::nullopt;
  return read_base64(member(j, "Params"));
}

std::uint64_t id_of(const address& a) {
  return !a.empty() && a.kind() == address::protocol::id ? a.id() : 0;
}

/// One for each deal that was valid. What does not decode was none of ours.
std::vector<market_event> published_by(const message_receipt& receipt, const bytes& params) {
  std::vector<market_event> out;
  auto deals = market::decode_publish(params);
  auto made = market::decode_published(receipt.returned);
  if (receipt.exit_code != 0 || !deals || !made)
    return out;
  for (std::size_t i = 0; i < deals->size(); ++i)
    if (auto id = made->id_at(i); id != deal_id{}) {
      auto& p = (*deals)[i].proposal;
      out.push_back(
          {market_event::kind::published, id, id_of(p.client), id_of(p.provider), receipt.height, receipt.message});
    }
  return out;
}

} // namespace

template <class Read, class Then>
void publish_scan::ask(rpc_call call, Read read, Then then) {
  using value = decltype(read(std::declval<const json::value&>()));
  rpc_.call(std::move(call), [self = shared_from_this(), read, then](const result<json_ptr>& got) {
    then(*self, got ? decoding([&] { return read(**got); }) : result<value>{got.error()});
  });
}

void publish_scan::read(epoch from, answer done) {
  if (done_)
    return done(fail(errc::overloaded, "A scan of the market's messages is already running. Retry later."));
  done_ = std::move(done);
  problem_ = {errc::none};
  ask(messages_call(from), read_cids,
      [](publish_scan& s, result<std::vector<cid>> list) { list ? s.listed(*std::move(list)) : s.end(list.error()); });
}

void publish_scan::listed(std::vector<cid> messages) {
  std::set<cid> these{messages.begin(), messages.end()};
  epoch newest = no_epoch;
  for (auto& [id, some] : known_)
    if (!some.empty())
      newest = std::max(newest, some.front().height);
  std::erase_if(known_, [&](auto& m) { // a reorganisation may give the newest other ids
    return !these.contains(m.first) || (!m.second.empty() && m.second.front().height + may_change > newest);
  });
  messages_ = std::move(messages);
  next_ = 0;
  go_on();
}

void publish_scan::go_on() {
  for (; problem_.code == errc::none && running_ < messages_at_once && next_ < messages_.size(); ++next_)
    if (!known_.contains(messages_[next_])) {
      ++running_;
      look_at(messages_[next_]);
    }
  if (running_ > 0)
    return;
  if (problem_.code != errc::none)
    return end(problem_);
  events all;
  for (auto& [id, some] : known_)
    all.insert(all.end(), some.begin(), some.end());
  end(std::move(all));
}

void publish_scan::look_at(const cid& id) {
  ask(message_call(id), read_publish_params, [id](publish_scan& s, const result<std::optional<bytes>>& params) {
    if (params && *params)
      return s.look_for_receipt(id, **params);
    s.learned(id, params ? result<std::optional<events>>{std::optional{events{}}} : params.error());
  });
}

void publish_scan::look_for_receipt(const cid& id, const bytes& params) {
  ask(call_of(chain::search_message{id}), read_receipt,
      [id, params](publish_scan& s, const result<std::optional<message_receipt>>& receipt) {
        if (!receipt)
          return s.learned(id, receipt.error());
        s.learned(id, *receipt ? std::optional{published_by(**receipt, params)} : std::nullopt);
      });
}

/// A message of the head is executed with the next tipset: it is looked at again then.
void publish_scan::learned(const cid& id, result<std::optional<events>> what) {
  --running_;
  if (!what)
    problem_ = what.error();
  else if (*what)
    known_[id] = **std::move(what);
  go_on();
}

void publish_scan::end(result<events> how) {
  if (auto done = std::exchange(done_, nullptr))
    done(std::move(how));
}

} // namespace weir::lotus
