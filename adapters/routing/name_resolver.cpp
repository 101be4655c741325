#include "adapters/routing/name_resolver.hpp"

#include "adapters/libp2p/routing/dns_txt.hpp"
#include "adapters/routing/keyring.hpp"

#include <algorithm>

namespace weir::routing {

namespace {

ipns_record dnslink_record(const std::string& domain, const content_path& path) {
  return {.name = domain, .value = path.text(), .expires = unix_ms{INT64_MAX}, .ttl_s = name_resolver::dnslink_ttl_s};
}

/// The TTL, or the time until the record expires if that is shorter.
std::uint32_t cache_time_s(const ipns_record& record, unix_ms now) {
  return static_cast<std::uint32_t>(
      std::clamp<std::int64_t>((record.expires.value - now.value) / 1000, 0, record.ttl_s));
}

} // namespace

result<std::optional<ipns_record>> name_resolver::stored_record(const std::string& name) const {
  WEIR_TRY(auto found, options_.records->snapshot()->find<ipns_record>(name));
  if (!found || found->value.expires.value <= options_.clock().value)
    return std::optional<ipns_record>{};
  return std::optional{std::move(found->value)};
}

void name_resolver::remember(const ipns_record& record) {
  const auto now = options_.clock();
  if (cache_.size() >= max_cached)
    cache_.erase(std::ranges::min_element(cache_, {}, [](const auto& entry) { return entry.second.until.value; }));
  cache_[record.name] = {
      record, unix_ms{now.value + std::int64_t{1000} * std::min(cache_time_s(record, now), max_cache_time_s)}};
}

void name_resolver::cached_lookup(const std::string& name, bool use_cache, const callback<ipns_record>& done,
                                  const std::function<void(const callback<ipns_record>&)>& lookup) {
  const auto known = cache_.find(name);
  if (use_cache && known != cache_.end() && known->second.until.value > options_.clock().value)
    return done(known->second.record);
  lookups_.call(name, done, [&](const callback<ipns_record>& finish) {
    lookup([this, finish](const result<ipns_record>& found) {
      if (found)
        remember(*found);
      finish(found);
    });
  });
}

/// The stored record competes with those of the network, so a name that only this node knows is cached too.
void name_resolver::choose_newest(const std::string& name, const std::vector<bytes>& answers,
                                  const callback<ipns_record>& done) {
  auto best = stored_record(name).value_or({});
  for (const auto& data : answers)
    if (auto record = read_record(name, data, options_.clock()); record && (!best || record->supersedes(*best)))
      best = *std::move(record);
  best ? done(*best) : done(fail(errc::not_found, "No valid IPNS record was found for this name.", name));
}

void name_resolver::ask_network(const std::string& name, const callback<ipns_record>& done) {
  const auto ask = [&](const auto& from, const callback<bytes>& answer) { from->record_of(name, answer); };
  ask_all<bytes>(network_, ask, [this, name, done](const result<std::vector<bytes>>& answers) {
    const bool busy = !answers && answers.error().code == errc::overloaded;
    choose_newest(name, answers.value_or({}),
                  [&](const result<ipns_record>& best) { !best&& busy ? done(answers.error()) : done(best); });
  });
}

void name_resolver::require_network(const std::string& name, const callback<ipns_record>& done) {
  const auto ask = [&](const auto& from, const callback<bytes>& answer) {
    from->remote_record_of(name, [answer](const result<bytes>& data) {
      !data&& data.error().code == errc::not_found ? answer(bytes{}) : answer(data); // "None" is an answer.
    });
  };
  ask_all<bytes>(network_, ask, [this, name, done](const result<std::vector<bytes>>& answers) {
    if (answers || answers.error().code == errc::precondition) // The node may have no source for names.
      choose_newest(name, answers.value_or({}), done);
    else
      done(fail(errc::unreachable, "No peer or router answered: " + answers.error().message, name));
  });
}

void name_resolver::get_newest(const std::string& text, const callback<ipns_record>& done) {
  const auto name = canonical_name(text);
  if (!name)
    return done(name.error());
  newest_lookups_.call(*name, done, [&](const callback<ipns_record>& finish) {
    require_network(*name, [this, finish](const result<ipns_record>& found) {
      if (found)
        remember(*found);
      finish(found);
    });
  });
}

void name_resolver::get(const get_record& wanted, const callback<ipns_record>& done) {
  const auto name = canonical_name(wanted.name);
  const auto found = name ? stored_record(*name) : name.error();
  if (!found)
    return done(found.error());
  const auto& local = *found;
  if (local && (local->lifetime_s > 0 || network_.empty()))
    return done(*local);
  const auto newest = [local, done](const result<ipns_record>& other) {
    local && (!other || local->supersedes(*other)) ? done(*local) : done(other);
  };
  cached_lookup(*name, wanted.use_cache, newest,
                [&](const callback<ipns_record>& finish) { ask_network(*name, finish); });
}

void name_resolver::get_dnslink(const std::string& domain, bool use_cache, const callback<ipns_record>& done) {
  if (const auto fixed = options_.dnslinks.find(domain); fixed != options_.dnslinks.end())
    return done(dnslink_record(domain, fixed->second));
  cached_lookup(domain, use_cache, done, [&](const callback<ipns_record>& finish) {
    (*dns_queries_)[domain] = finish;
    dns_threads_.submit([weak = std::weak_ptr{dns_queries_}, domain, server = options_.dns_server]() -> loop::task {
      const auto texts = libp2p::query_txt("_dnslink." + domain, server);
      return [weak, domain, path = texts ? choose_dnslink(*texts) : texts.error()] {
        const auto queries = weak.lock();
        if (!queries)
          return;
        const auto query = queries->extract(domain);
        path ? query.mapped()(dnslink_record(domain, *path)) : query.mapped()(path.error());
      };
    });
  });
}

void name_resolver::resolve(const resolve_path& wanted, const callback<resolved_path>& done) {
  const auto path = content_path::parse(wanted.path, "/ipns/");
  path ? follow(*path, wanted, UINT32_MAX, 0, done) : done(path.error());
}

void name_resolver::follow(const content_path& path, const resolve_path& wanted, std::uint32_t ttl_s, std::size_t depth,
                           const callback<resolved_path>& done) {
  if (path.is == content_path::kind::cid || (depth > 0 && !wanted.recursive))
    return done(resolved_path{path.text(), depth > 0 ? ttl_s : 0});
  if (depth == max_depth)
    return done(fail(errc::too_large, "The name leads through too many other names, or back to itself.", wanted.path,
                     std::to_string(max_depth)));
  const auto next = [this, rest = path.rest, wanted, ttl_s, depth, done](const result<ipns_record>& record) {
    if (!record)
      return done(record.error());
    const auto& value = record->value;
    const auto target =
        content_path::parse(rest.empty() ? value : value.substr(0, value.find_last_not_of('/') + 1) + rest);
    if (!target)
      return done(fail(errc::protocol, "The name does not point to a valid /ipfs or /ipns path.", record->name));
    follow(*target, wanted, std::min(ttl_s, cache_time_s(*record, options_.clock())), depth + 1, done);
  };
  if (path.is == content_path::kind::domain)
    get_dnslink(path.root, wanted.use_cache, next);
  else
    get({path.root, wanted.use_cache}, next);
}

} // namespace weir::routing
