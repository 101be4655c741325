#include "adapters/libp2p/host/own_addresses.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

bool is_wildcard_address(const multiaddr& address) {
  const auto& ip = address.parts().front().value;
  return ip == "0.0.0.0" || ip == "::";
}

/// Whether a listener or an announced address can be reached at this IP address. A name may have either family.
bool fits_ip_family(const multiaddr& address, const multiaddr& ip) {
  const auto code = address.parts().front().code;
  return code == ip.parts().front().code
         || (code != address_code::ip4 && code != address_code::ip6 && code != address_code::dnsaddr);
}

std::size_t first_part_length(const std::string& text) {
  return std::min(text.find('/', text.find('/', 1) + 1), text.size());
}

} // namespace

result<multiaddr> with_first_part(const multiaddr& address, const multiaddr& first) {
  const auto head = first.text(), tail = address.text();
  return multiaddr::parse(head.substr(0, first_part_length(head)) + tail.substr(first_part_length(tail)));
}

bool own_addresses::has_wildcard() const {
  return std::ranges::any_of(bound_, is_wildcard_address);
}

void own_addresses::on_observed(const peer_id& peer, const multiaddr& remote, const multiaddr& observed,
                                bool outbound) {
  on_disconnected(peer);
  const auto observer = subscriber_of(remote);
  if (bound_.empty() || !observer || !subscriber_of(observed) || has_relay_part(remote) || has_relay_part(observed)
      || !in_scope(remote, rules_.outside) || !in_scope(observed, rules_.outside))
    return;
  auto& keys = reports_.emplace(peer, report{*observer, {}}).first->second.keys;
  const auto count = [&](const multiaddr& address, bool is_listener) {
    auto& entry = sightings_[keys.emplace_back(address.text())];
    entry.address = address;
    entry.is_listener = entry.is_listener || is_listener;
    ++entry.observers[*observer];
  };
  // A peer that dialed the host has named a listener, and so has one that got a datagram from it.
  if (observed.parts().size() > 1 && is_dialable(observed))
    count(observed, !outbound || observed.parts()[1].code != address_code::tcp);
  // A forwarded port usually keeps its number.
  for (const auto* list : {&bound_, &rules_.replace, &rules_.append})
    for (const auto& own : *list)
      if (fits_ip_family(own, observed) && !has_relay_part(own))
        if (const auto guess = with_first_part(own, observed); guess && is_dialable(*guess))
          count(*guess, true);
}

void own_addresses::on_disconnected(const peer_id& peer) {
  const auto old = reports_.extract(peer);
  if (old.empty())
    return;
  for (const auto& key : old.mapped().keys) {
    auto& observers = sightings_.at(key).observers;
    if (--observers.at(old.mapped().observer) == 0)
      observers.erase(old.mapped().observer);
    if (observers.empty())
      sightings_.erase(key);
  }
}

std::vector<multiaddr> own_addresses::listening() const {
  std::vector<multiaddr> out;
  for (const auto& bound : bound_) {
    if (!is_wildcard_address(bound)) {
      out.push_back(bound);
      continue;
    }
    for (const auto& ip : interfaces_)
      if (const auto address = with_first_part(bound, ip); address && fits_ip_family(bound, ip))
        out.push_back(*address);
  }
  return out;
}

std::vector<multiaddr> own_addresses::observed() const {
  std::vector<const sighting*> ranked;
  for (const auto& [key, entry] : sightings_)
    if (entry.is_listener || entry.observers.size() > 1)
      ranked.push_back(&entry);
  std::ranges::stable_sort(ranked, std::greater{}, [](const sighting* entry) { return entry->observers.size(); });
  ranked.resize(std::min(ranked.size(), max_observed));
  std::vector<multiaddr> out;
  out.reserve(ranked.size());
  for (const auto* entry : ranked)
    out.push_back(entry->address);
  std::ranges::sort(out, {}, &multiaddr::text); // A change of rank alone is not a change of the status.
  return out;
}

std::vector<multiaddr> own_addresses::from(address_source source) const {
  const auto found = sources_.find(source);
  return found == sources_.end() ? std::vector<multiaddr>{} : found->second;
}

bool own_addresses::is_excluded(const multiaddr& address) const {
  return std::ranges::any_of(rules_.exclude, [&](const ip_range& range) { return range.contains(address); });
}

std::vector<multiaddr> own_addresses::announced() const {
  const auto base = rules_.replace.empty() ? listening() : rules_.replace;
  auto outside = rules_.append;
  const auto add_outside = [&](const std::vector<multiaddr>& addresses) {
    for (const auto& address : addresses)
      if (in_scope(address, rules_.outside))
        outside.push_back(address);
  };
  add_outside(base);
  if (rules_.replace.empty()) {
    add_outside(from(address_source::confirmed));
    add_outside(from(address_source::mapped));
  }
  for (const auto& address : from(address_source::relay))
    outside.push_back(address);
  // A machine with many interfaces leaves room for the addresses that the internet can use.
  peer_info out;
  for (const auto& address : base)
    if (out.addresses.size() + outside.size() < max_peer_addresses && !is_excluded(address))
      out.add(address);
  for (const auto& address : outside)
    if (!is_excluded(address))
      out.add(address);
  return out.addresses;
}

own_status own_addresses::current() const {
  own_status out{reachability_,
                 announced(),
                 listening(),
                 observed(),
                 from(address_source::mapped),
                 from(address_source::confirmed)};
  peer_info candidates;
  const auto add = [&](const std::vector<multiaddr>& addresses) {
    for (const auto& address : addresses)
      if (subscriber_of(address) && in_scope(address, rules_.outside) && is_dialable(address)
          && !has_relay_part(address) && !is_excluded(address) && candidates.addresses.size() < max_candidates)
        candidates.add(address);
  };
  add(out.announced);
  // AutoNAT servers do not dial names, so the observed addresses stand in for an announced name.
  if (rules_.replace.empty() || candidates.addresses.empty())
    add(out.observed);
  out.candidates = std::move(candidates.addresses);
  return out;
}

} // namespace weir::libp2p
