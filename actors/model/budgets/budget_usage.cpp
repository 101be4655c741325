#include "actors/model/budgets/budget_usage.hpp"

#include "actors/model/budgets/ordered_pieces.hpp"
#include "actors/model/budgets/tables.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/forecast.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

constexpr std::size_t charges_per_transaction = 1000;

class budget_usage_reader {
public:
  budget_usage_reader(const records::reader& state, const price_list& prices, epoch now)
      : state_{state}, prices_{prices}, now_{now} {}

  result<budget_usage> run(bool by_owner) {
    WEIR_CHECK(add_copies(by_owner));
    WEIR_CHECK(add_sets());
    if (by_owner) {
      WEIR_CHECK(divide_rents());
      WEIR_CHECK(divide_further_sets());
      WEIR_CHECK(add_charges());
    }
    return std::move(usage_);
  }

private:
  struct rented_copy {
    std::string set;
    token_amount rent;
  };

  void charge(const owner_id& owner, const token_amount& amount) { usage_.used[owner] = usage_.used[owner] + amount; }

  status add_copies(bool by_owner) {
    return state_.each<deal>([&](const stored<deal>& row) {
      const auto& d = row.value;
      if (!d.is_warm() || !grade(d).is_kept())
        return;
      const auto rent = monthly_rent(prices_.per_tib_month, d.warm.size);
      charge({}, d.state < deal_state::published ? rent + addition_fees(prices_, 1) : rent);
      if (usage_.rented_sets.insert(d.warm.set).second)
        charge({}, prices_.per_set_month);
      if (by_owner)
        copies_[{d.piece, d.content}].push_back({d.warm.set, rent});
    });
  }

  status add_sets() {
    WEIR_CHECK(state_.each<set_record>([this](const stored<set_record>& row) {
      const auto& set = row.value;
      const bool is_rented = usage_.rented_sets.contains(set.id);
      charge({}, recent_fees_of(prices_, set, is_rented, now_));
      if (is_rented && set.takes_pieces())
        open_sets_.emplace_back(set.created_at.value, set.id);
    }));
    std::ranges::sort(open_sets_);
    usage_.open_sets = open_sets_.size();
    return {};
  }

  status divide_rents() {
    for (const auto& [of, copies] : copies_) {
      WEIR_TRY(const auto shares, budgets::piece_shares::load(state_, of.first, of.second, false));
      for (std::uint32_t i = 0; i < copies.size(); ++i) {
        for (const auto& [owner, share] : shares.divide(copies[i].rent, i + 1)) {
          if (!owner.value.empty())
            charge(owner, share);
          if (owner != recovery::catalog_owner)
            owners_of_set_[copies[i].set].insert(owner);
        }
      }
    }
    return {};
  }

  status divide_further_sets() {
    budgets::owner_set limited;
    WEIR_CHECK(state_.each<rent_budget>([&limited](const stored<rent_budget>& b) { limited.insert(b.value.owner); }));
    for (std::size_t i = default_warm_copies; i < open_sets_.size(); ++i) {
      const auto& owners = owners_of_set_[open_sets_[i].second];
      if (std::ranges::includes(limited, owners))
        for (const auto& owner : owners)
          charge(owner, prices_.per_set_month.divided_by(owners.size()));
    }
    return {};
  }

  status add_charges() {
    WEIR_TRY(const auto charges, state_.list<fee_charge>());
    for (const auto& row : charges) {
      WEIR_TRY(const auto copy, state_.find<deal>(row.value.deal));
      if (now_ - row.value.at < fee_window && (is_ordered(row.value) || (copy && may_have_cost_fees(copy->value))))
        charge(row.value.owner, row.value.amount);
    }
    return {};
  }

  const records::reader& state_;
  const price_list& prices_;
  epoch now_;
  budget_usage usage_;
  std::map<std::pair<cid, content_id>, std::vector<rented_copy>> copies_;
  std::vector<std::pair<std::int64_t, std::string>> open_sets_; ///< the oldest first
  std::map<std::string, budgets::owner_set> owners_of_set_;
};

result<std::uint32_t> count_warm_holders(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  std::set<address> holders;
  for (const auto& d : deals)
    if (d.warm.data_set != 0)
      holders.insert(d.provider);
  return static_cast<std::uint32_t>(holders.size());
}

} // namespace

result<std::optional<token_amount>> rent_limit_of(const records::reader& state, const owner_id& owner,
                                                  bool is_warm_node) {
  using limit = std::optional<token_amount>;
  WEIR_TRY(const auto budget, state.find<rent_budget>(budget_key(owner)));
  if (budget || owner.value.empty())
    return budget ? limit{budget->value.limit} : limit{};
  WEIR_TRY(const auto in_fil, state.find<budgets::user_budget>(owner));
  WEIR_TRY(const auto tenant, state.find<ffs::instance>(ffs::instance_of(owner)));
  const bool is_limited = in_fil || (tenant && (!is_warm_node || !tenant->value.limits.spend.zero()));
  return is_limited ? limit{token_amount{}} : limit{};
}

status set_rent_limit(const records::reader& state, const owner_id& owner, const std::optional<token_amount>& limit,
                      transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<rent_budget>(budget_key(owner)));
  WEIR_TRY(const auto waived, state.find<rent_budget>(owner_id{waived_budget_key}));
  const bool waives = owner.value.empty() && !limit && !waived;
  if (!waives && (before ? limit == before->value.limit : !limit))
    return {};
  if (waives)
    t.put(rent_budget{owner_id{waived_budget_key}, {}});
  if (limit)
    t.put(rent_budget{budget_key(owner), *limit});
  else if (before)
    t.remove(*before);
  t.say(event_kind::warm_account_changed, owner.value.empty() ? "account" : owner.value);
  return {};
}

status add_instance_budget(const records::reader& state, const instance_id& made, transaction_builder& t) {
  WEIR_TRY(const auto standard, state.find<rent_budget>(owner_id{new_instance_budget_key}));
  if (standard)
    t.put(rent_budget{ffs::owner_of(made), standard->value.limit});
  return {};
}

token_amount owner_fees_per_copy(const price_list& prices) {
  return addition_fees(prices, 1) + removal_fees(prices, 1);
}

result<budget_usage> read_budget_usage(const records::reader& state, const price_list& prices, epoch now,
                                       bool by_owner) {
  return budget_usage_reader{state, prices, now}.run(by_owner);
}

result<std::map<owner_id, std::uint32_t>> replaced_copies(const records::reader& state, const cid& piece_id) {
  std::map<owner_id, std::uint32_t> replaced;
  std::map<cid, std::uint32_t> holders;
  WEIR_TRY(const auto sets, records::sets_of_piece(state, piece_id));
  for (const auto& set : sets) {
    const auto& c = set.sample;
    if (c.state > content_state::degraded || c.owner == recovery::catalog_owner)
      continue;
    WEIR_TRY(const auto places, places_of(state, c.id));
    if (std::ranges::find(places.parts, piece_id, &placement::piece) == places.parts.end())
      continue;
    const auto old = has_old_place(places, piece_id) ? places.old : std::nullopt;
    if (old && !holders.contains(old->piece)) {
      WEIR_TRY(holders[old->piece], count_warm_holders(state, old->piece));
    }
    const std::uint32_t had = old ? holders[old->piece] : 0;
    for (const auto& owner : {c.owner, owner_id{}}) {
      auto& fewest = replaced.try_emplace(owner, had).first->second;
      fewest = std::min(fewest, had);
    }
  }
  return replaced;
}

result<transaction_builder> delete_charges(const records::reader& state, const owner_id& owner, epoch before) {
  transaction_builder t;
  std::size_t count = 0;
  const auto visit = [&](const stored<fee_charge>& row) {
    if (row.value.at < before) {
      t.remove(row);
      ++count;
    }
    return count < charges_per_transaction;
  };
  WEIR_CHECK(state.each<fee_charge>(visit, {owner.value.empty() ? std::string{} : records::encode_prefix(owner), {}}));
  return t;
}

} // namespace weir::warm
