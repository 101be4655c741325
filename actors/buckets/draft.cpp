#include "actors/buckets/draft.hpp"

#include "actors/accounts/limits.hpp"
#include "actors/buckets/warm_wait.hpp"
#include "actors/catalog/old_place.hpp"
#include "actors/catalog/rollup_rules.hpp"
#include "actors/content/options.hpp"
#include "actors/content/upload.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/warm/records/storage_rules.hpp"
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
  return check_name(name, content_options{}.max_name);
}

result<bool> awaits_bucket(const records::reader& state, const content& c) {
  bool may = c.bucket.value.empty() && c.use == content_use::promise;
  return may ? awaits_packing(state, c) : result<bool>{false};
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
  made_.say(event_kind::bucket_created, b.id.value, b.owner, {fact("name", b.name), fact("threshold", b.threshold)});
  changed_[name_of(b)] = {b.id, b.due_at};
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
  if (is_warm != is_warm_node) {
    create_bucket other{c.owner, is_warm ? "storage/warm" : "storage/market"};
    other.providers.storage = c.providers.storage;
    const auto open = find_open({other.owner, other.name});
    return open ? look(*open) : result<draft*>{&make(other)};
  }
  if (auto global = find_open({}))
    return look(*global);
  return &make({});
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

status bucket_draft::assign(const content_id& id) {
  WEIR_TRY(auto found, state_.find<content>(id));
  if (!found)
    return {};
  auto c = found->value;
  WEIR_TRY(bool waits, awaits_bucket(state_, c));
  if (!waits)
    return {};
  WEIR_TRY(auto* d, bucket_for(c));
  fill(d->after, c, set_.policy, set_.now);
  d->filled = true;
  c.bucket = d->after.id;
  WEIR_CHECK(decide_storage(c, d->after));
  c.providers = combine(d->after.providers, std::move(c.providers));
  WEIR_TRY(const bool encrypt, should_encrypt(state_, set_.archive, c, d->after.encryption));
  // If the cluster cannot store the decision yet, the processor holds the bucket back until it can.
  if (encrypt && check_encryption_available(state_, set_.archive))
    c.encryption = encryption_choice::on;
  if (c.state < content_state::packed) // else the deals of its old piece keep it where it is
    reach(c, content_state::in_bucket, set_.now, set_.time);
  made_.update(*found, c);
  made_.say(event_kind::content_assigned, c.id.value, c.owner, {fact("bucket", c.bucket)});
  d->own = c.terms.own;
  settle(*d, d->own ? bucket_ready::closed : why_ready(d->after, set_.now));
  return {};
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

namespace {

/// Contents that were stored for this bucket and are still on their way into it.
result<std::vector<content_id>> on_their_way(const records::reader& state, const bucket& to) {
  constexpr std::size_t most = 128; // in one transaction
  std::vector<content_id> found;
  WEIR_TRY(auto waiting, state.keys<records::bucket_contents>(bucket_id{}));
  for (const auto& [none, id] : waiting) {
    WEIR_TRY(auto c, state.find<content>(id));
    bool theirs = c && c->value.bucket_name == to.name && (to.global() || c->value.owner == to.owner);
    if (theirs && found.size() < most)
      found.push_back(id);
  }
  return found;
}

} // namespace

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
  WEIR_TRY(auto late, on_their_way(state_, b));
  for (const auto& each : late)
    WEIR_CHECK(assign(each));
  if (b.count == 0)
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
  WEIR_TRY(const auto late, on_their_way(state_, named->after));
  for (const auto& each : late)
    WEIR_CHECK(assign(each));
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

/// A ready bucket takes no more contents. A dedicated one gets its successor
/// at once, so that its owner sees where the next contents go; the global one
/// when the next content comes.
void bucket_draft::settle(draft& d, bucket_ready why) {
  if (why == bucket_ready::open || d.after.ready != bucket_ready::open)
    return;
  make_ready(d.after, why, set_.now);
  made_.say(event_kind::bucket_ready, d.after.id.value, d.after.owner,
            {fact("why", std::string{to_string(why)}), fact("size", d.after.size), fact("count", d.after.count)});
  changed_[name_of(d.after)] = std::nullopt;
  if (!d.after.global() && !d.own)
    make(successor_of(d.after));
}

transaction_builder bucket_draft::take(open_buckets::changes& changed) && {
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
  changed = std::move(changed_);
  return std::move(made_);
}

} // namespace weir
