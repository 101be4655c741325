// A push that names deals somebody made: they are looked up on the chain and become the instance's, then it is pushed.
#include "actors/ffs/hot/tenant_access.hpp"
#include "actors/ffs/instances/powergate_state.hpp"

namespace weir::ffs {

namespace {

constexpr std::chrono::seconds chain_time{10}; ///< for each deal that is imported
constexpr std::chrono::seconds push_time{60};
constexpr std::size_t most_imports = 100; ///< by one push

} // namespace

powergate_state::push_promise powergate_state::push_with_imports(const push_config& m, enqueue wish) {
  auto answer = self->make_response_promise<push_answer>();
  if (auto allowed = check_imports(m, wish.config); !allowed) {
    answer.deliver(to_caf(allowed.error()));
    return answer;
  }
  import_order order{of, m.cid, wish.config, content_id{d.world.uuid()}, {}};
  look_up(std::make_shared<import_order>(std::move(order)), m.imports, std::move(wish), answer);
  return answer;
}

/// What contradicts itself is refused before the chain is asked.
status powergate_state::check_imports(const push_config& m, const cid_config& config) const {
  WEIR_TRY(auto e, d.look()->find<cid_entry>({of, m.cid}));
  WEIR_CHECK(check_override(e ? std::optional{e->value.config} : std::nullopt, config, m.override_config));
  if (!parts.chain)
    return fail(errc::no_network,
                "No chain is configured, so deals cannot be imported. Start the node with --devnet or --chain URL.");
  if (m.imports.size() > most_imports)
    return fail(errc::too_large, "Too many deals for one import.", std::to_string(m.imports.size()),
                std::to_string(most_imports));
  return {};
}

/// One after the other: each has to be there.
void powergate_state::look_up(std::shared_ptr<import_order> order, std::vector<deal_id> left, enqueue wish,
                              push_promise answer) {
  if (left.empty())
    return adopt_deals(order, std::move(wish), answer);
  auto next = left.back();
  left.pop_back();
  auto found = [this, order, left, wish, answer, next](chain_deal what) {
    what.id = next;
    order->deals.push_back({std::move(what), deal_uuid{d.world.uuid()}});
    look_up(order, left, wish, answer);
  };
  auto failed = [answer, next](const caf::error& e) mutable {
    bool unknown = from_caf(e).code == errc::not_found;
    answer.deliver(
        unknown ? to_caf(fail(errc::not_found, "The deal was not found on chain.", std::to_string(next.value))) : e);
  };
  self->request(parts.chain, chain_time, chain::get_deal{next}).then(std::move(found), std::move(failed));
}

void powergate_state::adopt_deals(std::shared_ptr<import_order> order, enqueue wish, push_promise answer) {
  auto build = [this, order](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto t, import_deals(newest, d.records(), *order, {d.clock->now(), d.world.wall()}, d.clock->finalized()));
    WEIR_CHECK(check_tenant_import(d.commits.records, of, order->cid));
    return t;
  };
  d.commits.commit(self, build, [this, wish, answer](const status& s) mutable {
    auto to = s ? wired() : result<wiring>{s.error()};
    if (!to) {
      answer.deliver(to_caf(to.error()));
      return;
    }
    self->request(to->scheduler, push_time, wish)
        .then([answer](const push_answer& made) mutable { answer.deliver(made); },
              [answer](const caf::error& e) mutable { answer.deliver(e); });
  });
}

} // namespace weir::ffs
