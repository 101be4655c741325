#include "storage/records/usage.hpp"

#include "messages/types/replicas.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/usage_rows.hpp"
#include "storage/records/version_tables.hpp"

#include <algorithm>

namespace weir::records {

namespace usage_rows {

std::string hashed(char kind, const owner_id& owner, std::string_view name = {}) {
  constexpr std::size_t key_bytes = 20;
  const auto digest = sha2_256(as_bytes(encode_prefix(owner).append(name)));
  return kind + std::string{as_text(bytes_view{digest}.first(key_bytes))};
}

std::string account_key(const owner_id& owner) {
  return hashed('a', owner);
}

/// Both versions of a CID have one key.
std::string root_key(const owner_id& owner, const cid& root) {
  return hashed('r', owner, root.empty() ? "" : encode_key(root.codec()).append(as_text(root.multihash())));
}

template <class Row>
result<Row> read_row(const reader& state, const std::string& key) {
  WEIR_TRY(const auto raw, state.find_raw(table_id::usage, key));
  return raw ? decode<Row>(raw->value) : Row{};
}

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
    switch (m.table) {
    case table_id::contents:
      return change_simple<content>(before, m.value);
    case table_id::ffs_cids:
      return change_simple<ffs::cid_entry>(before, m.value);
    case table_id::replicated_objects:
      return change_simple<cluster::replicated_object>(before, m.value);
    case table_id::buckets:
      return change_simple<bucket>(before, m.value);
    case table_id::collections:
      return change_collection(decoded<collection>(before), decoded<collection>(m.value));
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
    const auto old = of(decoded<R>(before)), now = of(decoded<R>(after));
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
    return count_claim(usage, root_key(c.owner, c.root), {c.bucket ? hashed('b', c.owner, *c.bucket) : "", c.size},
                       sign);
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

  /// Counts the path and the headers. Returns the entry's collection, or null if there is none.
  result<const collection*> count_metadata(const collection_entry& entry, int sign) {
    if (!collections_.contains(entry.collection)) {
      WEIR_TRY(auto found, state_.find<collection>(entry.collection));
      if (!found)
        return static_cast<const collection*>(nullptr);
      collections_.emplace(entry.collection, std::move(found->value));
    }
    const auto& parent = collections_.at(entry.collection);
    auto metadata = entry.path.size();
    for (const auto& header : entry.headers)
      metadata += header.name.size() + header.value.size();
    WEIR_TRY(auto* usage, account(parent.owner));
    adjust(usage->bytes, sign, metadata - std::min(metadata, free_entry_bytes));
    return &parent;
  }

  /// An old version or a delete marker counts as an entry. Its content counts by itself.
  status count_version(const std::optional<entry_version>& old, int sign) {
    if (!old)
      return {};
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
      WEIR_TRY(const auto target, state_.find<content>(balance.content));
      const auto size = std::max(balance.size, target ? target->value.dag_size : 0);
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
    WEIR_TRY(auto* changed, account_at(account_key(owner)));
    changed->owner = owner;
    return &changed->after;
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
};

} // namespace usage_rows

std::uint64_t owner_usage::max_cid_size() const {
  return size_classes.size() < 2 ? 0 : UINT64_MAX >> (65 - std::min<std::size_t>(size_classes.size(), 65));
}

result<owner_usage> read_usage(const reader& state, const owner_id& owner) {
  return usage_rows::read_row<owner_usage>(state, usage_rows::account_key(owner));
}

result<std::uint64_t> stored_size(const reader& state, const owner_id& owner, const cid& root) {
  WEIR_TRY(const auto row, usage_rows::read_row<usage_rows::root_row>(state, usage_rows::root_key(owner, root)));
  return row.size();
}

owner_id account_of_pin(const owner_id& pin_owner) {
  constexpr std::string_view tenant = "tenant/"; // see `pins_as`
  if (pin_owner.value.starts_with(tenant))
    return ffs::owner_of(instance_id{pin_owner.value.substr(tenant.size())});
  return ffs::instance_of(pin_owner).value.empty() ? pin_owner : owner_id{};
}

pin_claim pin_claim::of(const owner_id& owner, const cid& root, std::uint64_t bytes) {
  return {usage_rows::hashed('p', owner, as_text(root.data())), usage_rows::account_key(owner),
          usage_rows::root_key(owner, root), bytes};
}

bool counts_for_usage(table_id table) {
  using enum table_id;
  return table == contents || table == ffs_cids || table == replicated_objects || table == pin_claims
         || table == buckets || table == collections || table == collection_entries || table == fetches
         || table == table_of<entry_version>::id;
}

result<derived_usage> derive_usage(const reader& state, std::span<const mutation> mutations) {
  return usage_rows::deriver{state, false}.run(mutations);
}

result<derived_usage> count_stored_usage(const reader& state, std::span<const mutation> stored_records) {
  return usage_rows::deriver{state, true}.run(stored_records);
}

} // namespace weir::records
