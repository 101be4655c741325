#include "actors/buckets/draft.hpp"

#include "actors/model/accounts/limits.hpp"
#include "actors/model/buckets/succession.hpp"
#include "actors/model/buckets/warm_wait.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/options.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/upload.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir {

using records::fact;

namespace {

/// As that of a content; the one that is everybody's has no name and is called so.
status check_bucket_name(const std::string& name) {
  if (name.empty())
    return fail(errc::invalid_argument, "The bucket name must not be empty.");
  if (name == "global")
    return fail(errc::invalid_argument,
                "The bucket name 'global' is reserved for the shared bucket. Choose another name.", name);
  if (name.starts_with(node_bucket_prefix))
    return fail(errc::invalid_argument,
                "Bucket names that begin with 'storage/' are reserved for the node. Choose another name.", name);
  return check_name(name, content_options{}.max_name);
}

result<bool> awaits_bucket(const records::reader& state, const content& c) {
  bool may = c.bucket.value.empty() && c.use == content_use::promise;
  return may ? awaits_packing(state, c) : result<bool>{false};
}

result<bool> has_rows(const records::reader& state, table_id table, std::string prefix) {
  bool found = false;
  WEIR_CHECK(state.scan_raw(table, {std::move(prefix), {}}, [&found](std::string_view, std::string_view, revision) {
    found = true;
    return false;
  }));
  return found;
}

/// Whether `should_encrypt` gives the same for all members. It does unless some of them are public.
result<bool> is_encrypted_alike(const records::reader& state, const archive_context* archive,
                                const records::content_set& batch, encryption_choice of_bucket) {
  WEIR_TRY(const bool by_default, resolves_to_encryption(state, archive, of_bucket));
  if (!by_default || batch.sample.encryption != encryption_choice::inherit)
    return true;
  WEIR_TRY(const bool has_public_roots, has_rows(state, table_id::public_roots, {}));
  WEIR_TRY(const bool has_fetches, has_rows(state, table_id::fetches, records::encode_prefix(batch.sample.owner)));
  if (!has_public_roots && !has_fetches)
    return true;
  WEIR_TRY(const auto members, records::members_of(state, batch));
  for (const auto& c : members) {
    WEIR_TRY(const bool is_public, is_public_content(state, c.value));
    if (is_public)
      return false;
  }
  return true;
}

/// The newest bucket that has the name which the content asks for.
result<std::optional<bucket>> last_bucket_named_by(const records::reader& state, const content& c) {
  std::optional<bucket> last;
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
    if (b.value.owner == c.owner && b.value.name == c.bucket_name
        && (!last || last->created.value < b.value.created.value))
      last = b.value;
  }));
  return last;
}

} // namespace

result<open_buckets> find_open_buckets(const records::reader& state) {
  open_buckets::changes open;
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& b) {
    if (b.value.state == bucket_state::init && b.value.ready == bucket_ready::open)
      open.emplace(name_of(b.value), open_buckets::entry{b.value.id, b.value.due_at});
  }));
  open_buckets all;
  all.apply(open);
  return all;
}

status each_unassigned(const records::reader& state, const records::set_visitor& visit) {
  return records::each_set_of_bucket(state, {}, [&](records::content_set set) -> result<bool> {
    WEIR_TRY(const bool waits, awaits_bucket(state, set.sample));
    return waits ? visit(std::move(set)) : result<bool>{true};
  });
}

bucket_draft::bucket_draft(const records::reader& state, const open_buckets& open, setting s)
    : state_{state}, open_{open}, set_{std::move(s)} {}

result<bucket_draft::draft*> bucket_draft::look(const bucket_id& id) {
  auto known = drafts_.find(id);
  if (known != drafts_.end())
    return &known->second;
  WEIR_TRY(auto found, state_.get<bucket>(id));
  auto copy = found.value;
  return &drafts_.emplace(id, draft{std::move(found), std::move(copy), false, false}).first->second;
}

bucket_draft::draft& bucket_draft::make(const create_bucket& spec) {
  auto b = new_bucket(spec, set_.policy, bucket_id{set_.uuid()}, set_.now, set_.time);
  changed_[name_of(b)] = {b.id, b.due_at};
  return add_draft(std::move(b));
}

bucket_draft::draft& bucket_draft::add_draft(bucket b) {
  made_.say(event_kind::bucket_created, b.id.value, b.owner, {fact("name", b.name), fact("threshold", b.threshold)});
  auto id = b.id;
  return drafts_.emplace(id, draft{std::nullopt, std::move(b), false, false}).first->second;
}

/// A dedicated bucket that was collected meanwhile is not made again with
/// made-up limits: its content goes to the global one.
result<bucket_draft::draft*> bucket_draft::bucket_for(const content& c) {
  if (c.terms.own)
    return &make({c.owner, "own/" + c.id.value, 0, 1, 0});
  if (!c.bucket_name.empty())
    if (auto own = find_open({c.owner, c.bucket_name}))
      return look(*own);
  // The bucket was removed during the upload. It opens again, so that its encryption and its providers still apply.
  if (!c.bucket_name.empty() && c.state == content_state::stored) {
    WEIR_TRY(const auto removed, last_bucket_named_by(state_, c));
    if (removed)
      return &make(successor_of(*removed));
  }
  // Warm buckets close while they are small, which would pad market data. So the global one has only the node's kind.
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state_, set_.archive, c.providers.storage));
  WEIR_TRY(const bool is_warm_node, warm::resolves_to_warm(state_, set_.archive, storage_choice::inherit));
  if (is_warm != is_warm_node)
    return node_bucket_for(c);
  if (auto global = find_open({}))
    return look(*global);
  return &make({});
}

/// A user's older bucket keeps its name, and gets only the contents that ask for it. The node's then has a number.
result<bucket_draft::draft*> bucket_draft::node_bucket_for(const content& c) {
  create_bucket spec{c.owner, {}};
  spec.providers.storage = c.providers.storage;
  for (unsigned number = 1;; ++number) {
    spec.name = node_bucket_name(c.providers.storage);
    if (number > 1)
      spec.name.append("-").append(std::to_string(number));
    const auto open = find_open({spec.owner, spec.name});
    if (!open)
      return &make(spec);
    WEIR_TRY(auto* found, look(*open));
    if (is_node_bucket(found->after)) {
      found->after.threshold = set_.policy.threshold;
      found->after.max_count = set_.policy.max_count;
      return found;
    }
  }
}

/// The GC may have collected an empty bucket since the index was made.
std::optional<bucket_id> bucket_draft::find_open(const bucket_name& name) {
  auto changed = changed_.find(name);
  if (changed != changed_.end())
    return changed->second ? std::optional{changed->second->id} : std::nullopt;
  const auto* named = open_.find(name);
  if (named == nullptr)
    return std::nullopt;
  auto found = state_.find<bucket>(named->id);
  if (found && !*found) {
    changed_[name] = std::nullopt;
    return std::nullopt;
  }
  return named->id; // or its record cannot be read, which `look` will say
}

/// A content that is repacked keeps its kind. The number of copies stays, because the user may have chosen it.
status bucket_draft::decide_storage(content& c, bucket& into) const {
  if (c.terms.own)
    return {};
  WEIR_TRY(const bool is_warm_bucket, warm::resolves_to_warm(state_, set_.archive, into.providers.storage));
  if (!is_warm_bucket)
    return {};
  if (c.providers.storage == storage_choice::inherit && c.state < content_state::packed)
    c.providers.storage = storage_choice::warm;
  if (c.providers.is_warm() && into.every == 0) {
    WEIR_TRY(const auto wait, warm_wait_for(state_, set_.archive, into.size));
    const bool is_repair = c.state == content_state::degraded;
    into.due_at = std::min(into.due_at, set_.now + (is_repair ? warm::bucket_delay : wait));
  }
  return {};
}

/// Counts the contents that `c` stands for, and returns `c` as it is in the bucket.
result<content> bucket_draft::add_to(draft& d, content c, std::uint64_t count, std::uint64_t size) {
  fill(d.after, count, size, set_.policy, set_.now);
  d.filled = true;
  d.own = c.terms.own;
  c.bucket = d.after.id;
  WEIR_CHECK(decide_storage(c, d.after));
  d.is_warm = c.providers.is_warm();
  c.providers = combine(d.after.providers, std::move(c.providers));
  WEIR_TRY(const bool encrypt, should_encrypt(state_, set_.archive, c, d.after.encryption));
  if (encrypt)
    c.encryption = encryption_choice::on;
  if (c.state < content_state::packed) // else the deals of its old piece keep it where it is
    reach(c, content_state::in_bucket, set_.now, set_.time);
  return c;
}

void bucket_draft::close_if_ready(draft& d) {
  settle(d, d.own ? bucket_ready::closed : why_ready(d.after, set_.now));
}

result<bool> bucket_draft::fits_whole(const records::content_set& batch, bucket into) const {
  fill(into, batch.count, batch.dag_size, set_.policy, set_.now);
  if (const auto why = why_ready(into, set_.now); why == bucket_ready::size || why == bucket_ready::count)
    return false;
  return is_encrypted_alike(state_, set_.archive, batch, into.encryption);
}

status bucket_draft::assign_set(const records::content_set& set) {
  if (!assigned_.insert(set.key()).second)
    return {};
  assigned_contents_ += set.count;
  WEIR_TRY(auto* d, bucket_for(set.sample));
  WEIR_TRY(const bool is_whole, set.is_group() ? fits_whole(set, d->after) : result<bool>{true});
  if (is_whole) {
    WEIR_TRY(const auto after, add_to(*d, set.sample, set.count, set.dag_size));
    records::update_set(made_, set, after);
    records::say_for_set(made_, set, event_kind::content_assigned, {fact("bucket", after.bucket)});
    close_if_ready(*d);
    return {};
  }
  has_split_ = true;
  WEIR_TRY(auto members, records::members_of(state_, set));
  std::ranges::stable_sort(members, {}, [](const auto& c) { return std::tie(c.value.created.value, c.value.name); });
  for (const auto& c : members) {
    WEIR_TRY(d, bucket_for(c.value));
    WEIR_TRY(const auto after, add_to(*d, c.value, 1, c.value.dag_size));
    made_.update(c, after);
    made_.say(event_kind::content_assigned, after.id.value, after.owner, {fact("bucket", after.bucket)});
    close_if_ready(*d);
  }
  return {};
}

status bucket_draft::assign(const std::string& key) {
  WEIR_TRY(const auto set, records::find_set(state_, key));
  if (!records::group_of_key(key).value.empty())
    may_have_missed_ |= !set || set->members_rev != revision{};
  WEIR_TRY(const bool waits, set ? awaits_bucket(state_, set->sample) : result<bool>{false});
  return waits ? assign_set(*set) : status{};
}

bool bucket_draft::is_full() const {
  constexpr std::size_t max_sets = 128;
  return assigned_.size() >= max_sets || assigned_contents_ >= records::max_contents_per_transaction;
}

result<bucket> bucket_draft::create(const create_bucket& spec) {
  WEIR_CHECK(check_bucket_name(spec.name));
  if (spec.every < 0)
    return fail(errc::invalid_argument, "The bucket's schedule interval cannot be negative.",
                std::to_string(spec.every));
  if (spec.max_count > set_.policy.max_count)
    return fail(errc::invalid_argument, "The bucket's maximum number of contents exceeds the node's limit.",
                std::to_string(spec.max_count), std::to_string(set_.policy.max_count));
  if (find_open({spec.owner, spec.name}))
    return fail(errc::already_exists, "An open bucket with this name already exists. Choose another name.", spec.name);
  WEIR_CHECK(accounts::check_new_bucket(state_, spec.owner));
  return make(spec).after;
}

/// Assigns the contents that were stored for this bucket and are still on their way into it.
status bucket_draft::assign_late(const bucket& to) {
  return each_unassigned(state_, [&](const records::content_set& set) -> result<bool> {
    if (set.sample.bucket_name == to.name && (to.global() || set.sample.owner == to.owner))
      WEIR_CHECK(assign_set(set));
    return !is_full();
  });
}

/// With what was stored before: who adds and then closes means that.
result<bucket> bucket_draft::close(const close_bucket& which) {
  auto id = which.id;
  if (id.value.empty()) {
    auto named = find_open({which.owner, which.name});
    if (!named)
      return fail(errc::not_found, "There is no open bucket with this name.", which.name);
    id = *named;
  }
  WEIR_TRY(auto* d, look(id));
  auto& b = d->after;
  bool theirs = b.global() || which.owner.value.empty() || b.owner == which.owner;
  if (!theirs)
    return fail(errc::not_found, "There is no such bucket.", id.value);
  if (b.ready != bucket_ready::open)
    return fail(errc::precondition, "The bucket is closed and accepts no more contents.",
                std::string{to_string(b.ready)});
  WEIR_CHECK(assign_late(b));
  WEIR_TRY(const bool will_have_contents, b.count != 0 ? result<bool>{true} : awaits_overflow(state_, b));
  if (!will_have_contents)
    return fail(errc::precondition, "The bucket is empty, so there is nothing to pack.", b.name);
  settle(*d, bucket_ready::closed);
  b.allow_padding |= which.allow_padding; // after the successor was made
  return b;
}

result<bucket> bucket_draft::remove(const bucket_id& id) {
  WEIR_TRY(const auto* named, look(id));
  if (named->after.global())
    return fail(errc::precondition, "The global bucket cannot be removed.");
  if (named->after.ready != bucket_ready::open)
    return fail(errc::precondition, "The bucket is closed already. Its record is removed 90 days after it was packed.");
  WEIR_CHECK(assign_late(named->after));
  WEIR_TRY(auto* last, look(find_open(name_of(named->after)).value_or(id))); // a successor, if those have filled it
  last->own = true;                                                          // so it gets no successor
  settle(*last, bucket_ready::closed);
  return last->after;
}

status bucket_draft::look_at_time(std::size_t limit) {
  for (const auto& name : open_.due(set_.now, limit))
    if (auto id = find_open(name)) {
      WEIR_TRY(auto* d, look(*id));
      if (d->after.ready != bucket_ready::open)
        changed_[name] = std::nullopt;
      settle(*d, why_ready(d->after, set_.now));
    }
  return {};
}

void bucket_draft::mark_ready(draft& d, bucket_ready why) {
  make_ready(d.after, why, set_.now);
  made_.say(event_kind::bucket_ready, d.after.id.value, d.after.owner,
            {fact("why", std::string{to_string(why)}), fact("size", d.after.size), fact("count", d.after.count)});
}

/// A ready bucket takes no more contents. A dedicated one gets its successor at once, so that its owner sees where the
/// next contents go. So does a global one that may overflow, so that its successor can be closed before that arrives.
void bucket_draft::settle(draft& d, bucket_ready why) {
  if (why == bucket_ready::open || d.after.ready != bucket_ready::open)
    return;
  mark_ready(d, why);
  changed_[name_of(d.after)] = std::nullopt;
  if (!d.after.global() && !d.own)
    make(successor_of(d.after));
  else if (d.after.global() && why == bucket_ready::size && !d.is_warm)
    make({});
}

result<transaction_builder> bucket_draft::take(open_buckets::changes& changed) && {
  for (auto& [id, d] : drafts_) {
    if (d.after.ready == bucket_ready::open)
      changed_[name_of(d.after)] = {id, d.after.due_at};
    if (d.filled)
      made_.say(event_kind::bucket_filled, id.value, d.after.owner,
                {fact("size", d.after.size), fact("count", d.after.count), fact("threshold", d.after.threshold)});
    if (!d.before)
      made_.create(d.after);
    else if (d.filled || d.after.ready != d.before->value.ready)
      made_.update(*d.before, d.after);
  }
  if (has_split_)
    WEIR_CHECK(records::group_contents(state_, made_));
  changed = std::move(changed_);
  return std::move(made_);
}

} // namespace weir
