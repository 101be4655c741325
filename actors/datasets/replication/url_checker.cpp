#include "actors/datasets/replication/url_checker.hpp"

#include "actors/datasets/replication/failing_url.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/support/or_if_absent.hpp"
#include "actors/support/subscription.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

/// The first delay is the time that a deal has to show that its URL works.
constexpr retry_policy url_check_delays{.first = std::chrono::seconds{5}, .max = std::chrono::minutes{10}};
/// One such deal can be its provider's fault.
constexpr unsigned min_empty_deals = 2;

void schedule_url_check(service& owner, const std::string& id, const std::string& url, unsigned failed_checks) {
  owner.mark_at(std::string{url_checker::item_prefix} + id + " " + url,
                unix_ms{owner.now().value + url_check_delays.delay_after(failed_checks + 1).count()});
}

} // namespace

/// A URL that a user has chosen must not make the node probe its own network.
task<url_response> url_checker::probe(const replication& r, const std::string& server, const std::string& url) const {
  const bool is_from_request = server == r.url_prefix || server == r.url || server == r.own_url;
  const bool public_only = is_from_request && r.owner != operator_owner && server != backends_->url_prefix;
  return owner_.run_blocking(pool_lane::transfer, std::bind_front(backends_->probe_url, url, public_only));
}

result<bool> url_checker::is_own(const result<url_response>& response) const {
  if (!response)
    return false;
  return is_own_listener_tag(owner_.env().cluster.get(), *owner_.newest(), response->listener);
}

task<nothing> url_checker::examine_prefix(replication r) {
  if (!backends_->probe_url || r.url_prefix.empty() || r.single_deal || replications_[r.id].is_own_prefix.has_value())
    co_return nothing{};
  WEIR_CO_TRY(const auto servers, members_with_own_url(*owner_.newest()));
  bool is_ours = std::ranges::count(servers, r.url_prefix, &cluster::member::piece_url) > 0;
  if (!is_ours) {
    WEIR_AWAIT_RESULT(const auto response, probe(r, r.url_prefix, r.url_prefix + listener_tag_path));
    WEIR_CO_TRY(is_ours, is_own(response));
  }
  replications_[r.id].is_own_prefix = is_ours;
  co_return nothing{};
}

void url_checker::watch(const replication& r, const deal& d) {
  const auto state = owner_.newest();
  watched_url made;
  std::string url;
  if (d.transfer_token.empty()) {
    url = external_url(r, cid_of(d.label), d.piece);
    made.server = r.url_prefix.empty() ? r.url : r.url_prefix;
    const auto size = or_if_absent(external_size(*state, r, d), 0);
    owner_.report_outcome("reading the size of a CAR", to_status(size));
    if (!size)
      return;
    made.size = *size;
  } else {
    const auto base = piece_base_url(*state, d);
    owner_.report_outcome("reading the server of a deal", to_status(base));
    if (!base)
      return;
    made.server = url = base->empty() ? backends_->pieces_url : *base;
  }
  if (url.empty())
    return;
  auto& known = replications_[r.id];
  auto& watched = known.urls.try_emplace(url, std::move(made)).first->second;
  watched.last_deal = d.uuid;
  known.deals[d.uuid] = url;
  schedule_url_check(owner_, r.id, url, watched.failed_checks);
}

void url_checker::note_deal(const deal& d) {
  const auto id = replication_of(d.round);
  if (!backends_->probe_url || id.empty() || d.is_warm())
    return;
  if (d.state <= deal_state::proposed) {
    if (const auto r = owner_.newest()->get<replication>(id); r && !r->value.single_deal)
      watch(r->value, d);
    return;
  }
  const auto known = replications_.find(id);
  if (known == replications_.end())
    return;
  auto& [is_own_prefix, urls, deals, working] = known->second;
  const auto ended = deals.extract(d.uuid);
  const auto at = ended ? urls.find(ended.mapped()) : urls.end();
  if (at == urls.end())
    return;
  auto& watched = at->second;
  if (is_good(d.state) || d.bytes_served != 0) {
    working.insert(watched.server);
    urls.erase(at);
  } else if (d.state == deal_state::failed && d.problem.code != errc::unreachable) {
    working.erase(watched.server);
    schedule_url_check(owner_, id, at->first, watched.failed_checks);
    if (!watched.size && std::ranges::count(d.life, deal_state::proposed, [](const moment& m) {
                           return static_cast<deal_state>(m.state);
                         }) > 0) {
      ++watched.empty_deals;
      watched.deal_failure = "The last one, with " + filecoin::to_text(d.provider) + ": " + d.problem.message;
      if (!watched.check_failure.empty() || watched.empty_deals >= min_empty_deals)
        owner_.env().directory->notify(avoid_failing_url{watched.server});
    }
  }
}

void url_checker::note_response(watched_url& watched, const result<url_response>& response) const {
  auto& failure = watched.check_failure = {};
  watched.is_certain = false;
  if (!response) {
    failure = "This node gets no response from it: " + response.error().message;
  } else if (const auto status = response->status; status == 405 || status == 501) {
    return; // the server does not know HEAD
  } else if (status >= 400) {
    failure = "It answers with the status " + std::to_string(status) + ".";
    watched.is_certain = status >= 500 || (watched.size && (status == 404 || status == 410));
  } else if (!watched.size) {
    const auto is_ours = is_own(response);
    owner_.report_outcome("comparing a URL with the members", to_status(is_ours));
    if (is_ours && !*is_ours)
      failure = "It leads to another server.";
  } else if (status == 200 && response->size != 0 && watched.size.value_or(0) != 0 && response->size != *watched.size) {
    failure = "Its file has " + std::to_string(response->size) + " bytes, and the deal names "
              + std::to_string(*watched.size) + ".";
    watched.is_certain = true;
  }
}

task<nothing> url_checker::check(std::string item) {
  const auto space = item.find(' ', item_prefix.size());
  const auto id = item.substr(item_prefix.size(), space - item_prefix.size()), url = item.substr(space + 1);
  const auto find = [this, &id, &url]() -> watched_url* {
    const auto known = replications_.find(id);
    return known != replications_.end() && known->second.urls.contains(url) ? &known->second.urls.at(url) : nullptr;
  };
  const auto r = owner_.newest()->get<replication>(id);
  auto* watched = find();
  if (!r || watched == nullptr)
    co_return nothing{};
  const auto last = owner_.newest()->get<deal>(watched->last_deal);
  // The deal has begun its download, or its prefix has turned out to be this node's.
  if ((last && last->value.bytes_served != 0)
      || (watched->size && !is_hosted_elsewhere(r->value) && last && last->value.state > deal_state::proposed)) {
    replications_[id].urls.erase(url);
    owner_.mark(id);
    co_return nothing{};
  }
  WEIR_AWAIT_RESULT(const auto response,
                    probe(r->value, watched->server, watched->size ? url : url + listener_tag_path));
  watched = find();
  if (watched == nullptr || *owner_.env().stopping)
    co_return nothing{};
  note_response(*watched, response);
  watched->failed_checks = watched->check_failure.empty() ? 0 : watched->failed_checks + 1;
  if (watched->failed_checks != 0) {
    schedule_url_check(owner_, id, url, watched->failed_checks);
    if (response && response->status == 401) // this node's listener was unreachable when the prefix was examined
      replications_[id].is_own_prefix.reset();
  }
  owner_.mark(id);
  co_return nothing{};
}

bool url_checker::is_own_prefix(const std::string& id) const {
  const auto known = replications_.find(id);
  return known != replications_.end() && known->second.is_own_prefix.value_or(false);
}

problem url_checker::problem_of(const std::string& id) const {
  const auto known = replications_.find(id);
  if (known == replications_.end())
    return {};
  for (const auto& [url, watched] : known->second.urls) {
    std::string why;
    if (watched.is_certain || !known->second.working.contains(watched.server))
      why = watched.check_failure;
    if (why.empty() && watched.empty_deals >= min_empty_deals)
      why = "Deals have failed without downloading a byte. " + watched.deal_failure;
    if (why.empty())
      continue;
    const auto* remedy = watched.size ? "Put the CARs on that server with `weir prep export --for-deals`. If the URL "
                                        "is meant to lead to this node, make its prefix the --public-url."
                                      : "It must lead to the --pieces listener. Correct --public-url or the proxy.";
    why += why.ends_with('.') ? " " : ". ";
    return {errc::unreachable, std::string{"The download URL "}.append(url).append(" fails. ").append(why + remedy)};
  }
  return {};
}

} // namespace weir::datasets
