#include "storage/records/groups/usage.hpp"

#include "messages/types/replicas.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/groups/usage_rows.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>

namespace weir::records {

namespace usage_rows {

using count_rows::read_row;

/// What one version of a record adds to the account of its owner.
struct contribution {
  owner_id owner; ///< empty: nothing
  std::uint64_t owner_usage::*counter = nullptr;
  bool claims_root = false;
  cid root;
  std::uint64_t size = 0;
  std::optional<std::string> bucket;

  friend bool operator==(const contribution&, const contribution&) = default;
};

contribution contribution_of(const content& c) {
  if (c.state == content_state::removed)
    return {};
  return {c.owner, &owner_usage::contents, true, c.cid, c.dag_size, c.bucket_name};
}

contribution contribution_of(const ffs::cid_entry& e) {
  return e.hot.size == 0 ? contribution{} : contribution{ffs::owner_of(e.instance), nullptr, true, e.cid, e.hot.size};
}

contribution contribution_of(const cluster::replicated_object& o) {
  return {account_of_pin(o.owner), &owner_usage::pins, true, o.root, o.size};
}

contribution contribution_of(const bucket& b) {
  return b.ready == bucket_ready::open ? contribution{b.owner, &owner_usage::open_buckets} : contribution{};
}

using record_bytes = std::optional<std::string>;

/// A record that cannot be decoded counts for nothing, both when it is written and when it is deleted.
template <class R>
std::optional<R> decoded(const record_bytes& value) {
  if (!value)
    return std::nullopt;
  auto record = decode<R>(*value);
  return record ? std::optional{*std::move(record)} : std::nullopt;
}

std::uint64_t settings_size(table_id table, const record_bytes& value) {
  constexpr std::size_t free_pin_bytes = 1024, free_run_bytes = 256;
  if (table == table_id::collections) {
    const auto record = decoded<collection>(value);
    return record ? record->name.size() + record->description.size() : 0;
  }
  const auto size = value ? value->size() : 0;
  const auto free = table == table_id::service_pins ? free_pin_bytes
                    : table == table_id::sync_runs  ? free_run_bytes
                                                    : 0;
  return size - std::min(size, free);
}

class deriver {
public:
  deriver(const reader& state, bool counting) : state_{state}, counting_{counting} {}

  result<derived_usage> run(std::span<const mutation> mutations) {
    // The last mutation of a key counts. Collections sort before their entries.
    std::map<std::pair<table_id, std::string_view>, const mutation*> last;
    for (const auto& m : mutations)
      if (counts_for_usage(m.table) && (m.table != table_id::replicated_objects || m.key.starts_with("pin/")))
        last[{m.table, m.key}] = &m;
    for (const auto& [place, m] : last) {
      record_bytes before;
      if (!counting_ && !m->fresh) {
        WEIR_TRY(auto raw, state_.find_raw(m->table, m->key));
        if (raw)
          before = std::move(raw->value);
      }
      if (before != m->value)
        WEIR_CHECK(change(*m, before));
    }
    WEIR_CHECK(uncover_removed());
    return finish();
  }

  result<derived_usage> run_settings(std::span<const mutation> stored_records) {
    for (const auto& m : stored_records)
      WEIR_CHECK(change_settings(m, {}));
    return finish();
  }

private:
  struct changed_root {
    owner_usage* account = nullptr;
    root_row before, after;
  };
  struct entry_balance {
    int added = 0;
    content_id content;
    std::uint64_t size = 0;
  };

  status change(const mutation& m, const record_bytes& before) {
    if (m.table == table_of<entry_version>::id) {
      WEIR_CHECK(count_version(decoded<entry_version>(before), -1));
      return count_version(decoded<entry_version>(m.value), 1);
    }
    if (m.table == table_id::sync_runs)
      return change_settings(m, before);
    switch (m.table) {
    case table_id::contents:
      return change_content(m, before);
    case table_id::ffs_cids:
      return change_simple<ffs::cid_entry>(before, m.value);
    case table_id::replicated_objects:
      return change_simple<cluster::replicated_object>(before, m.value);
    case table_id::buckets:
      return change_simple<bucket>(before, m.value);
    case table_id::collections:
      WEIR_CHECK(change_collection(decoded<collection>(before), decoded<collection>(m.value)));
      return change_settings(m, before);
    case table_id::collection_policies:
    case table_id::collection_documents:
    case table_id::service_pins:
      return change_settings(m, before);
    case table_id::collection_entries:
      WEIR_CHECK(count_entry(decoded<collection_entry>(before), -1));
      return count_entry(decoded<collection_entry>(m.value), 1);
    case table_id::pin_claims:
      WEIR_CHECK(count_pin(decoded<pin_claim>(before), -1));
      return count_pin(decoded<pin_claim>(m.value), 1);
    default: // a fetch, whose key has its owner
      const auto key = decode_key<std::tuple<owner_id, std::string>>(m.key);
      return !key || (before && m.value) ? status{}
                                         : count({std::get<0>(*key), &owner_usage::fetches}, before ? -1 : 1);
    }
  }

  template <class R>
  status change_simple(const record_bytes& before, const record_bytes& after) {
    const auto of = [](const std::optional<R>& record) { return record ? contribution_of(*record) : contribution{}; };
    return replace(of(decoded<R>(before)), of(decoded<R>(after)));
  }

  /// A member's row has every field that counts, so a change of its group changes no account.
  status change_content(const mutation& m, const record_bytes& before) {
    const auto count_row = [&](const record_bytes& row, int sign) -> result<contribution> {
      if (!row)
        return contribution{};
      const auto record = decode_content_row(m.key, *row);
      if (record && !record->group.value.empty()) {
        WEIR_TRY(auto* totals, totals_.at(state_, count_rows::totals_key(record->group)));
        totals->add(*record, sign);
      }
      return record ? contribution_of(*record) : contribution{};
    };
    WEIR_TRY(const auto old, count_row(before, -1));
    WEIR_TRY(const auto now, count_row(m.value, 1));
    return replace(old, now);
  }

  status change_settings(const mutation& m, const record_bytes& before) {
    const auto old_size = settings_size(m.table, before), size = settings_size(m.table, m.value);
    if (old_size == size)
      return {};
    std::string_view key = m.key;
    owner_id owner{detail::take_escaped(key).value_or(m.key)};
    if (m.table != table_id::service_pins) { // the key starts with a collection instead
      WEIR_TRY(const auto* parent, find_collection(collection_id{owner.value}));
      if (parent == nullptr)
        return {};
      owner = parent->owner;
    }
    WEIR_TRY(auto* usage, account(owner));
    replace_settings(*usage, old_size, size);
    return {};
  }

  status replace(const contribution& old, const contribution& now) {
    if (old == now)
      return {};
    WEIR_CHECK(count(old, -1));
    return count(now, 1);
  }

  status count(const contribution& c, int sign) {
    if (c.owner.value.empty())
      return {};
    WEIR_TRY(auto* usage, account(c.owner));
    if (c.counter != nullptr)
      adjust(usage->*c.counter, sign);
    if (!c.claims_root)
      return {};
    auto& bucket = bucket_hashes_[{usage, c.bucket}];
    if (c.bucket && bucket.empty())
      bucket = hashed('b', c.owner, *c.bucket);
    return count_claim(usage, root_key(c.owner, c.root), {bucket, c.size}, sign);
  }

  status count_pin(const std::optional<pin_claim>& pin, int sign) {
    if (!pin)
      return {};
    WEIR_TRY(auto* changed, account_at(pin->account));
    adjust(changed->after.pins, sign);
    return count_claim(&changed->after, pin->root, {{}, pin->bytes}, sign);
  }

  status count_claim(owner_usage* usage, const std::string& key, const claim& made, int sign) {
    WEIR_TRY(auto* row, root_at(usage, key));
    auto same = std::ranges::find_if(row->claims,
                                     [&](const claim& c) { return c.bucket == made.bucket && c.size == made.size; });
    if (same == row->claims.end())
      same = row->claims.insert(same, made);
    adjust(same->count, sign);
    if (same->count == 0)
      row->claims.erase(same);
    return {};
  }

  status change_collection(const std::optional<collection>& before, const std::optional<collection>& after) {
    const bool same_commit = before && after && before->cid == after->cid && before->committed == after->committed;
    for (const auto& [record, sign] : {std::pair{&before, -1}, std::pair{&after, 1}}) {
      if (!*record)
        continue;
      const auto& c = **record;
      collections_.insert_or_assign(c.id, c);
      WEIR_TRY(auto* usage, account(c.owner));
      adjust(usage->collections, sign);
      adjust(usage->entries, sign, c.entries);
      if (c.cid.empty() || same_commit)
        continue;
      WEIR_TRY(auto* row, root_at(usage, root_key(c.owner, c.cid)));
      std::erase_if(row->covers, [&c](const cover& each) { return each.collection == c.id.value; });
      if (sign > 0)
        row->covers.push_back({c.id.value, counting_ ? 0 : c.size});
    }
    return {};
  }

  /// Null if there is none. It also finds one that the transaction creates or removes.
  result<const collection*> find_collection(const collection_id& id) {
    if (!collections_.contains(id)) {
      WEIR_TRY(auto found, state_.find<collection>(id));
      if (!found)
        return static_cast<const collection*>(nullptr);
      collections_.emplace(id, std::move(found->value));
    }
    return &std::as_const(collections_).at(id);
  }

  /// Counts the path and the headers. Returns the entry's collection, or null if there is none.
  result<const collection*> count_metadata(const collection_entry& entry, int sign) {
    WEIR_TRY(const auto* parent, find_collection(entry.collection));
    if (parent == nullptr)
      return parent;
    auto metadata = entry.path.size();
    for (const auto& header : entry.headers)
      metadata += header.name.size() + header.value.size();
    WEIR_TRY(auto* usage, account(parent->owner));
    adjust(usage->bytes, sign, metadata - std::min(metadata, free_entry_bytes));
    return parent;
  }

  /// An old version or a delete marker counts as an entry. Its content counts by itself.
  status count_version(const std::optional<entry_version>& old, int sign) {
    if (!old)
      return {};
    WEIR_CHECK(count_rows::count_null_version(state_, null_versions_, *old, sign));
    WEIR_TRY(const auto* parent, count_metadata(old->entry, sign));
    if (parent == nullptr)
      return {};
    WEIR_TRY(auto* usage, account(parent->owner));
    adjust(usage->entries, sign);
    return {};
  }

  status count_entry(const std::optional<collection_entry>& entry, int sign) {
    if (!entry)
      return {};
    WEIR_TRY(const auto* found, count_metadata(*entry, sign));
    if (found == nullptr || found->cid.empty())
      return {};
    const auto& parent = *found;
    if (counting_)
      return entry->modified <= parent.committed ? add_to_cover(parent, &cover::size, entry->size) : status{};
    auto& balance = balances_[{entry->collection, entry->cid}];
    balance = {balance.added + sign, entry->content, entry->size};
    return {};
  }

  /// An entry that was only moved or written again within its collection is not a removed one.
  status uncover_removed() {
    for (const auto& [key, balance] : balances_) {
      if (balance.added >= 0)
        continue;
      WEIR_TRY(const auto row, state_.find_raw(table_id::contents, balance.content.value));
      WEIR_TRY(const auto target, row ? decode_content_row(balance.content.value, row->value) : content{});
      const auto size = std::max(balance.size, target.dag_size);
      WEIR_CHECK(add_to_cover(collections_.at(key.first), &cover::removed, size));
    }
    return {};
  }

  status add_to_cover(const collection& c, std::uint64_t cover::*field, std::uint64_t amount) {
    WEIR_TRY(auto* usage, account(c.owner));
    WEIR_TRY(auto* row, root_at(usage, root_key(c.owner, c.cid)));
    for (auto& each : row->covers)
      if (each.collection == c.id.value)
        each.*field += amount;
    return {};
  }

  result<usage_change*> account_at(const std::string& key) {
    if (!accounts_.contains(key)) {
      WEIR_TRY(const auto row, read_row<owner_usage>(state_, key));
      accounts_.emplace(key, usage_change{{}, row, row});
    }
    return &accounts_.at(key);
  }

  result<owner_usage*> account(const owner_id& owner) {
    if (last_account_ == nullptr || last_account_->owner != owner) {
      WEIR_TRY(last_account_, account_at(account_key(owner)));
      last_account_->owner = owner;
    }
    return &last_account_->after;
  }

  result<root_row*> root_at(owner_usage* usage, const std::string& key) {
    if (!roots_.contains(key)) {
      WEIR_TRY(const auto row, read_row<root_row>(state_, key));
      roots_.emplace(key, changed_root{usage, row, row});
    }
    return &roots_.at(key).after;
  }

  template <class Row>
  static void write_row(const std::string& key, const Row& before, const Row& after, derived_usage& out) {
    if (auto value = encode(after); value != encode(before))
      out.rows.push_back({table_id::usage, key, value == encode(Row{}) ? record_bytes{} : std::move(value)});
  }

  derived_usage finish() {
    derived_usage out;
    totals_.write_to(out.rows);
    null_versions_.write_to(out.rows);
    for (const auto& [key, root] : roots_) {
      root.before.add_to(*root.account, -1);
      root.after.add_to(*root.account, 1);
      write_row(key, root.before, root.after, out);
    }
    for (auto& [key, changed] : accounts_) {
      write_row(key, changed.before, changed.after, out);
      out.changes.push_back(std::move(changed));
    }
    return out;
  }

  const reader& state_;
  bool counting_;
  std::map<std::string, usage_change> accounts_;
  std::map<std::string, changed_root> roots_;
  std::map<collection_id, collection> collections_;
  std::map<std::pair<collection_id, cid>, entry_balance> balances_;
  count_rows::changed_rows<group_totals> totals_;
  count_rows::changed_rows<count_rows::null_versions> null_versions_;
  // These save hashing the same names for each content.
  usage_change* last_account_ = nullptr;
  std::map<std::pair<owner_usage*, std::optional<std::string>>, std::string> bucket_hashes_;
};

} // namespace usage_rows

result<derived_usage> derive_usage(const reader& state, std::span<const mutation> mutations) {
  return usage_rows::deriver{state, false}.run(mutations);
}

result<derived_usage> count_stored_usage(const reader& state, std::span<const mutation> stored_records) {
  return usage_rows::deriver{state, true}.run(stored_records);
}

result<derived_usage> count_stored_settings(const reader& state, std::span<const mutation> stored_records) {
  return usage_rows::deriver{state, true}.run_settings(stored_records);
}

} // namespace weir::records
