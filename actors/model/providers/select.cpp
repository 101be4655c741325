#include "actors/model/providers/select.hpp"

#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/providers/domains.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

bool listed(const std::vector<address>& list, const address& a) {
  return std::find(list.begin(), list.end(), a) != list.end();
}

rejection no(const provider& p, errc code, std::string reason, std::string value = {}, std::string limit = {}) {
  return {p.id, code, std::move(reason), std::move(value), std::move(limit)};
}

std::string epoch_text(epoch e) {
  return std::to_string(e.value);
}

/// Old failures are forgotten, because a provider that gets no deals is not checked and could never recover.
bool fails_checks(const provider& p, epoch now) {
  return p.checks_failing_since != no_epoch && now - p.check_failed_at <= 30 * epochs_per_day;
}

struct screening {
  const selection_request& wanted;
  const selection_limits& limits;
  epoch now;
  bool ignore_pauses = false; ///< of avoidance, and of an ask that is about to be renewed

  const token_amount& price_of(const provider& p) const { return wanted.verified ? p.verified_price : p.price; }
  /// The owner's limit holds where it is below the operator's.
  const token_amount& price_limit() const {
    auto& most = wanted.verified ? limits.max_verified_price : limits.max_price;
    auto& theirs = wanted.terms.max_price;
    return theirs.zero() || most < theirs ? most : theirs;
  }

  bool is_named(const provider& p) const {
    return listed(limits.only, p.id)
           || listed(datasets::replication_of(wanted.terms.round).empty() ? wanted.terms.only : wanted.named, p.id);
  }
  /// A provider need not show that it gives data back if it was named, or if the deal keeps no unsealed copy.
  bool must_qualify(const provider& p) const {
    const auto& terms = wanted.terms;
    return (!terms.own || terms.fast_retrieval) && limits.only.empty() && !is_named(p) && !listed(terms.trusted, p.id);
  }
  bool is_at_trial_limit(const provider& p) const {
    return (listed(wanted.trials.awaited, p.id) || listed(wanted.trials.overdue, p.id)) && must_qualify(p);
  }
  bool is_held_back(const provider& p) const { return !wanted.trials.is_upkeep && is_at_trial_limit(p); }

  /// Code none when it is eligible.
  rejection look(const provider& p) const {
    if (p.is_warm() != wanted.terms.warm)
      return no(p, errc::forbidden, "The provider does not offer this kind of storage.");
    if (!limits.only.empty() && !listed(limits.only, p.id))
      return no(p, errc::forbidden, "The provider is not on the node's list of allowed providers.");
    if (listed(limits.excluded, p.id))
      return no(p, errc::forbidden, "The provider is excluded by the node's --exclude-providers.");
    if (auto against = look_at_terms(p); against.code != errc::none)
      return against;
    if (p.unapproved && !is_named(p))
      return no(p, errc::forbidden, "The provider is not approved. It gets copies only where it is named.");
    if (listed(wanted.exclude, p.id))
      return no(p, errc::already_exists, "The provider already has a deal for this piece, or has just rejected one.");
    if (p.avoid_until > now && !ignore_pauses) // its words may be about what is another owner's
      return no(p, errc::deal_rejected,
                "The provider recently failed or rejected a deal and is skipped until epoch "
                    + epoch_text(p.avoid_until) + ".");
    if (!p.reachable)
      return no(p, errc::unreachable, p.problem.any() ? p.problem.message : "The provider does not respond.");
    if (p.ask_expiry != no_epoch && p.ask_expiry <= now && !ignore_pauses)
      return no(p, errc::precondition, "The provider's ask has expired.", epoch_text(now), epoch_text(p.ask_expiry));
    if (is_wholly_faulty(p))
      return no(p, errc::precondition, "All of the provider's sectors are faulty.");
    if (fails_checks(p, now) && p.check_failed_at - p.checks_failing_since >= epochs_per_day)
      return no(p, errc::precondition,
                "The provider has failed its retrieval checks since epoch " + epoch_text(p.checks_failing_since) + ".");
    if (p.lacks_http_retrieval && must_qualify(p))
      return no(p, errc::unsupported,
                "The provider announces no retrieval over HTTP, so its copies could not be read back. It gets deals "
                "only where it is named.");
    if (auto against = look_at_size(p); against.code != errc::none)
      return against;
    if (is_held_back(p) && listed(wanted.trials.overdue, p.id))
      return no(p, errc::overloaded,
                "The provider has returned none of its first copies, and gets no more until it does. Name it, or "
                "raise --trial-deals.");
    return no(p, errc::none, {});
  }

  /// What the owner wishes, or the scheduler that works for it.
  rejection look_at_terms(const provider& p) const {
    auto& terms = wanted.terms;
    if (!terms.only.empty() && !listed(terms.only, p.id) && !datasets::replication_of(terms.round).empty())
      return no(p, errc::forbidden, "The provider does not meet the replication's criteria.");
    if (!terms.only.empty() && !listed(terms.only, p.id))
      return no(p, errc::forbidden,
                terms.own ? "The provider is not on the scheduler's list of allowed providers."
                          : "The provider is not among the named providers.");
    if (listed(terms.excluded, p.id))
      return no(p, errc::forbidden,
                terms.own ? "The provider is excluded by the storage config."
                          : "The provider is excluded by the upload or its bucket.");
    auto& where = terms.countries;
    if (!where.empty() && std::find(where.begin(), where.end(), p.country) == where.end())
      return no(p, errc::forbidden, "The provider is not in any of the allowed countries.",
                p.country.empty() ? "unknown" : p.country, countries_text(where));
    return no(p, errc::none, {});
  }

  static std::string countries_text(const std::vector<std::string>& codes) {
    std::string text;
    for (auto& code : codes)
      text += (text.empty() ? "" : ",") + code;
    return text;
  }

  rejection look_at_size(const provider& p) const {
    auto size = std::to_string(wanted.padded_size);
    if (wanted.padded_size != 0 && wanted.padded_size < p.min_piece)
      return no(p, errc::precondition, "The piece is smaller than the provider's minimum piece size.", size,
                std::to_string(p.min_piece));
    if (p.max_piece != 0 && wanted.padded_size > p.max_piece)
      return no(p, errc::too_large, "The piece is larger than the provider's maximum piece size.", size,
                std::to_string(p.max_piece));
    if (p.sector_size != 0 && wanted.padded_size > p.sector_size)
      return no(p, errc::too_large, "The piece is larger than the provider's sector size.", size,
                std::to_string(p.sector_size));
    if (price_of(p) > price_limit())
      return no(p, errc::price_too_high, "The provider's price exceeds the price limit (attoFIL per GiB per epoch).",
                price_of(p).decimal(), price_limit().decimal());
    return no(p, errc::none, {});
  }

  /// A repair may get its turn in the budget only rarely, so it does not spend one on a provider that has just refused
  /// or that fails its checks, even if that is trusted or has a data set.
  bool is_last_resort(const provider& p) const {
    const bool has_refused =
        p.refused_at != no_epoch && now - std::max(p.refused_at, p.avoid_until) <= 60 * epochs_per_day;
    return wanted.trials.is_upkeep && (has_refused || fails_checks(p, now));
  }

  bool better(const provider& a, const provider& b) const {
    if (is_last_resort(a) != is_last_resort(b))
      return is_last_resort(b);
    bool trusts_a = listed(wanted.terms.trusted, a.id), trusts_b = listed(wanted.terms.trusted, b.id);
    if (trusts_a != trusts_b)
      return trusts_a;
    if (fails_checks(a, now) != fails_checks(b, now))
      return fails_checks(b, now);
    if (wanted.trials.is_upkeep && is_at_trial_limit(a) != is_at_trial_limit(b))
      return is_at_trial_limit(b);
    if (a.endorsed != b.endorsed)
      return a.endorsed;
    if (wanted.terms.by_reputation && reputation(a, now) != reputation(b, now))
      return reputation(a, now) > reputation(b, now);
    if (price_of(a) != price_of(b))
      return price_of(a) < price_of(b);
    auto left = recent_failures(a, now), right = recent_failures(b, now);
    return left != right ? left < right : a.id < b.id;
  }
};

/// Moves the best candidate whose domain holds no copy to the front, unless it fails its checks. A market provider that
/// the owner trusts keeps its place.
void prefer_new_domain(std::span<const provider*> candidates, const std::set<std::string>& used,
                       const screening& screen) {
  const auto& terms = screen.wanted.terms;
  if (!terms.warm && listed(terms.trusted, candidates.front()->id))
    return;
  const auto is_new = [&used](const provider* p) {
    const auto name = provider_domain(*p);
    return name.empty() || !used.contains(name);
  };
  const auto best = std::ranges::find_if(candidates, is_new);
  if (best != candidates.end() && !fails_checks(**best, screen.now) && !screen.is_last_resort(**best))
    std::rotate(candidates.begin(), best, best + 1);
}

/// They are kept with each piece. Of thousands of providers most do not answer, which tells least.
void keep_telling(std::vector<rejection>& rejections) {
  constexpr std::size_t most = 200;
  if (rejections.size() <= most)
    return;
  auto rank = [](const rejection& r) { return r.code == errc::forbidden ? 2 : r.code == errc::unreachable ? 1 : 0; };
  std::stable_sort(rejections.begin(), rejections.end(), [&](auto& a, auto& b) { return rank(a) < rank(b); });
  rejections.resize(most);
}

} // namespace

selection_answer choose(const selection_request& wanted, const std::vector<provider>& known,
                        const selection_limits& limits, epoch now) {
  screening screen{wanted, limits, now};
  selection_answer answer;
  std::vector<const provider*> eligible;
  for (auto& p : known) {
    if (p.is_warm() != wanted.terms.warm && !listed(wanted.terms.only, p.id))
      continue;
    auto verdict = screen.look(p);
    if (verdict.code == errc::none)
      eligible.push_back(&p);
    else
      answer.rejections.push_back(std::move(verdict));
  }
  for (auto& id : wanted.terms.only.empty() ? limits.only : wanted.terms.only)
    if (std::ranges::find(known, id, &provider::id) == known.end())
      answer.rejections.push_back({id, errc::not_found, "The address was named, but is not a known provider.", {}, {}});
  std::sort(eligible.begin(), eligible.end(), [&](auto* a, auto* b) { return screen.better(*a, *b); });
  const operator_groups operators{known};
  std::map<address, address> holder_of; // by operator
  for (auto& id : wanted.holders)
    holder_of.emplace(operators.of(id), id);
  std::set<std::string> domains;
  for (const auto& p : known)
    if (listed(wanted.holders, p.id))
      domains.insert(provider_domain(p));
  for (std::span rest{eligible}; !rest.empty(); rest = rest.subspan(1)) {
    if (answer.chosen.size() + answer.deferred < wanted.wanted)
      prefer_new_domain(rest, domains, screen);
    const auto* p = rest.front();
    if (auto held = holder_of.find(operators.of(p->id)); held != holder_of.end()) {
      answer.rejections.push_back(
          no(*p, errc::conflict,
             "The provider has the same operator as " + filecoin::to_text(held->second)
                 + " (same peer id, host, owner or worker), and only one copy per operator counts."));
    } else if (answer.chosen.size() + answer.deferred < wanted.wanted) {
      holder_of.emplace(operators.of(p->id), p->id);
      domains.insert(provider_domain(*p));
      if (screen.is_held_back(*p)) {
        ++answer.deferred;
        answer.rejections.push_back(
            no(*p, errc::overloaded,
               "The provider is new, and gets this deal once one of its copies has been read back."));
      } else {
        answer.chosen.push_back(*p);
      }
    } else {
      answer.rejections.push_back(no(*p, errc::none, "The provider is eligible, but enough others ranked higher.",
                                     screen.price_of(*p).decimal()));
    }
  }
  keep_telling(answer.rejections);
  return answer;
}

std::optional<error> too_large_for_all(const selection_answer& answer) {
  const rejection* roomiest = nullptr;
  for (auto& r : answer.rejections) {
    if (r.code == errc::price_too_high || r.code == errc::conflict
        || r.code == errc::overloaded) // it would take the size
      return std::nullopt;
    bool more = roomiest == nullptr || roomiest->limit.size() < r.limit.size()
                || (roomiest->limit.size() == r.limit.size() && roomiest->limit < r.limit);
    if (r.code == errc::too_large && more) // decimal numbers without leading zeros
      roomiest = &r;
  }
  if (roomiest == nullptr || !answer.chosen.empty())
    return std::nullopt;
  return fail(errc::too_large, "The piece is larger than any eligible provider accepts.", roomiest->value,
              roomiest->limit);
}

error lack_of_providers(const selection_answer& answer, std::uint32_t wanted, std::uint32_t copies) {
  constexpr std::size_t reasons_shown = 8;
  auto missing = wanted - static_cast<std::uint32_t>(answer.chosen.size());
  auto why = too_large_for_all(answer).value_or(fail(errc::no_providers, ""));
  auto words = why.message.empty() ? "Only " + std::to_string(copies - missing) + " of " + std::to_string(copies)
                                         + " required providers were found."
                                   : why.message;
  std::size_t shown = 0;
  auto rejections = answer.rejections; // providers outside of a list are many, and tell the least
  std::stable_partition(rejections.begin(), rejections.end(), [](auto& r) { return r.code != errc::forbidden; });
  for (auto& r : rejections) {
    if (r.code == errc::already_exists || r.code == errc::none)
      continue;
    if (++shown > reasons_shown) {
      words += " …";
      break;
    }
    words += " " + filecoin::to_text(r.provider) + ": " + r.reason;
    if (!r.limit.empty())
      words += " (" + r.value + ", limit " + r.limit + ")";
  }
  why.message = words;
  return why;
}

/// One in two for nothing known; each kept deal and answered retrieval raises it, each failure lowers it.
std::uint64_t reputation(const provider& p, epoch now) {
  auto good = p.deals_made + p.retrievals_ok + 1;
  auto bad = recent_failures(p, now) + p.retrievals_failed + 1;
  return good * 1000 / (good + bad);
}

std::size_t operators_taking(const selection_request& wanted, const std::vector<provider>& known,
                             const operator_groups& operators, const selection_limits& limits, epoch now) {
  screening screen{wanted, limits, now, true};
  std::set<address> found;
  for (auto& p : known)
    if (p.reachable && screen.look(p).code == errc::none)
      found.insert(operators.of(p.id));
  return found.size();
}

} // namespace weir
