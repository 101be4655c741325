#include "actors/recovery/vaults/vault_service.hpp"

#include "actors/buckets/requests.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/recovery/vaults/vault_creation.hpp"
#include "actors/recovery/vaults/vault_filler.hpp"
#include "actors/support/subscription.hpp"

#include <map>

namespace weir::vaults {

namespace {

/// No vault can have this name.
constexpr const char* buckets_item = "/buckets";

result<records::stored<vault>> get_vault(const records::reader& state, const std::string& name) {
  WEIR_TRY(auto found, state.find<vault>(name));
  if (!found)
    return fail(errc::not_found, "There is no vault with this name. `weir vault ls` lists them.", name);
  return *std::move(found);
}

/// Removes the records of some pieces, and with the last of them the vault's.
result<transaction_builder> remove_vault_records(const records::reader& state, const std::string& name, bool& is_done) {
  WEIR_TRY(const auto record, get_vault(state, name));
  transaction_builder t;
  std::size_t count = 0;
  WEIR_CHECK(state.each<stored_piece>([&](const records::stored<stored_piece>& row) {
    if (row.value.vault == name && ++count <= max_changed_pieces)
      t.erase(row.value);
    return count <= max_changed_pieces;
  }));
  is_done = count <= max_changed_pieces;
  if (is_done)
    t.remove(record).say(event_kind::vault_removed, name);
  return t;
}

/// An item is a vault's name, or `buckets_item`.
class vault_service final : public service {
public:
  vault_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher, std::filesystem::path data)
      : service{{.events = {event_kind::bucket_complete, event_kind::bucket_problem, event_kind::piece_built,
                            event_kind::piece_restored, event_kind::collection_changed, event_kind::payments_resumed},
                 .parallel = max_vaults + 1,
                 .contents = content_events::per_set}},
        shelf_{std::move(shelf)}, fetcher_{std::move(fetcher)}, data_{std::move(data)} {
    serve(&vault_service::add);
    serve(&vault_service::remove);
    serve(&vault_service::sync);
    serve(&vault_service::check);
    serve(&vault_service::on_failed_read);
  }

private:
  status start(const records::reader& state) override {
    return state.each<vault>([this](const records::stored<vault>& row) { begin_filling(row.value.name); });
  }

  void begin_filling(const std::string& name) {
    const auto link = provider_link::through(self()->system(), fetcher_, env().stopping);
    fillers_[name] =
        std::make_shared<vault_filler>(*this, name, std::make_shared<vault_session>(env(), shelf_, link, data_));
    mark(name);
    if (closes_buckets())
      mark(buckets_item);
  }

  /// A node without a chain pays no fee for a piece, and nothing else would close its buckets after a run.
  bool closes_buckets() const { return !env().has_chain() && !is_node_read_only(*newest()); }

  void on_event(const event& e) override {
    const bool is_run_end = !fact_of(e, "run").empty() && fact_of(e, "state") != "unfinished";
    if (fillers_.empty() || (e.kind == event_kind::collection_changed && !is_run_end))
      return;
    if (is_run_end && closes_buckets())
      return mark(buckets_item);
    for (const auto& [name, filler] : fillers_)
      filler->wake(is_run_end || e.kind == event_kind::bucket_complete);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key == buckets_item) {
      if (current_epoch() == no_epoch) {
        mark_at(key, epoch{0});
        co_return nothing{};
      }
      WEIR_AWAIT_CHECK(close_buckets());
      for (const auto& [name, filler] : fillers_)
        filler->wake(has_started_);
      has_started_ = true;
    } else if (const auto found = fillers_.find(key); found != fillers_.end()) {
      const auto filler = found->second; // it may be removed during the pass
      WEIR_AWAIT_CHECK(filler->run());
    }
    co_return nothing{};
  }

  /// A bucket with a schedule keeps it.
  task<nothing> close_buckets() {
    WEIR_AWAIT_CHECK(ask(await_assignments{}));
    std::vector<bucket> open;
    WEIR_CO_CHECK(newest()->each<bucket>([&open](const records::stored<bucket>& row) {
      if (row.value.ready == bucket_ready::open && row.value.count != 0 && row.value.every == 0)
        open.push_back(row.value);
    }));
    for (const auto& b : open) {
      const close_bucket_request request{{b.owner, b.id, {}, false}};
      WEIR_AWAIT_RESULT(const auto closed, ask(request));
      if (!closed && closed.error().code != errc::precondition) // it was closed or emptied meanwhile
        co_return closed.error();
    }
    co_return nothing{};
  }

  task<vault_view> add(const request_context& c, const add_vault_request& q) {
    const auto create = [d = env(), data = data_, q] { return create_vault(d, data, q); };
    WEIR_AWAIT(auto created, c.run_blocking(pool_lane::transfer, create));
    const auto build = [this, &created](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto taken, state.find<vault>(created.record.name));
      if (taken)
        return fail(errc::already_exists, "A vault has this name already.", created.record.name);
      transaction_builder t;
      t.create(created.record).say(event_kind::vault_changed, created.record.name);
      WEIR_TRY(const auto history, state.find<catalog_state>(catalog_state::key));
      if (!history) // the node has no network, or no catalog with providers
        t.create(catalog_state{1, env().world.uuid()});
      return t;
    };
    WEIR_AWAIT_CHECK(c.commit(build));
    begin_filling(q.name);
    auto view = vault_view::of(*newest(), created.record);
    view.warnings = std::move(created.warnings);
    co_return view;
  }

  task<nothing> remove(const request_context& c, const remove_vault_request& q) {
    bool is_done = false;
    const auto build = [&](const records::reader& state) { return remove_vault_records(state, q.name, is_done); };
    if (const auto ended = fillers_.extract(q.name))
      ended.mapped()->cancel();
    result<nothing> removed = nothing{};
    while (removed && !is_done) {
      WEIR_AWAIT_RESULT(removed, c.commit(build));
    }
    if (newest()->get<vault>(q.name) && !fillers_.contains(q.name))
      begin_filling(q.name);
    co_return removed;
  }

  task<vault_view> request_work(const request_context& c, std::string name, std::function<void(vault&)> change) {
    vault after;
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto before, get_vault(state, name));
      after = before.value;
      change(after);
      transaction_builder t;
      t.update(before, after).say(event_kind::vault_changed, name);
      return t;
    };
    WEIR_AWAIT_CHECK(c.commit(build));
    if (!fillers_.contains(name)) // the outcome of its addition was unknown
      begin_filling(name);
    fillers_.at(name)->start_over();
    co_return vault_view::of(*newest(), after);
  }

  task<vault_view> sync(const request_context& c, const sync_vault_request& q) {
    WEIR_CO_CHECK(get_vault(*newest(), q.name));
    if (current_epoch() != no_epoch && !is_node_read_only(*newest())) // else what is packed is still copied
      WEIR_AWAIT_CHECK(close_buckets());
    const auto count = [at = current_epoch()](vault& v) {
      ++v.syncs.requested;
      v.sync_at = at;
    };
    WEIR_AWAIT(auto view, request_work(c, q.name, count));
    co_return view;
  }

  task<vault_view> check(const request_context& c, const check_vault_request& q) {
    return request_work(c, q.name, [](vault& v) {
      ++v.checks.requested;
      v.damaged = 0;
    });
  }

  task<nothing> on_failed_read(const request_context& /* c */, const report_failed_read& q) {
    if (const auto found = fillers_.find(q.vault); found != fillers_.end())
      found->second->suspect(q.piece);
    return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  fetcher_actor fetcher_;
  std::filesystem::path data_;
  std::map<std::string, std::shared_ptr<vault_filler>> fillers_;
  bool has_started_ = false; ///< the first closing of buckets follows no run
};

} // namespace

std::shared_ptr<service> make_vault_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                            std::filesystem::path data) {
  return std::make_shared<vault_service>(std::move(shelf), std::move(fetcher), std::move(data));
}

} // namespace weir::vaults
