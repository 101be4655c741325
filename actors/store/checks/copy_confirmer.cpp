#include "actors/store/checks/copy_confirmer.hpp"

#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/store/piece_reader/vault_fetcher.hpp"
#include "actors/support/subscription.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

/// A holder that fails in one round voids the passes of that round, so the others are checked once more.
constexpr int max_rounds_in_pass = 3;

class copy_confirmer final : public service {
public:
  explicit copy_confirmer(check_parts parts) : service{{.parallel = 8}}, parts_{std::move(parts)} {
    serve(&copy_confirmer::confirm);
  }

private:
  task<nothing> confirm(const request_context&, const confirm_pieces& q) {
    std::vector<task<nothing>> passes;
    passes.reserve(q.pieces.size());
    for (const auto& id : q.pieces)
      passes.push_back(await_pass(id.text()));
    for (auto& pass : passes) {
      WEIR_AWAIT_RESULT(std::ignore, std::move(pass)); // the frame reports a failure, and the gate still refuses
    }
    co_return nothing{};
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const bool is_in_vaults, needs_vault(*newest()));
    if (is_in_vaults)
      WEIR_AWAIT_CHECK(confirm_in_vaults(cid_of(key)));
    else if (parts_.chain)
      WEIR_AWAIT_CHECK(confirm_at_providers(key));
    co_return nothing{};
  }

  /// A vault that turns out absent or damaged says so itself.
  task<nothing> confirm_in_vaults(cid piece_id) {
    WEIR_CO_TRY(const auto found, confirmed_copies(env(), *newest(), piece_id, {.allows_same_disk = true}));
    if (!found.unconfirmed.empty()) {
      WEIR_AWAIT_RESULT(const auto checked, ask(vaults::check_vault_files{piece_id}));
      if (!checked)
        co_return checked.error().code == errc::unreachable ? result<nothing>{nothing{}} : checked;
    }
    env().directory->publish({notification::kind::check_passed, piece_id});
    co_return nothing{};
  }

  task<nothing> confirm_at_providers(std::string key) {
    if (!runner_)
      runner_ = std::make_unique<check_runner>(*this, parts_);
    const auto piece_id = cid_of(key);
    for (int round = 0; round < max_rounds_in_pass && knows_present_epoch(env()); ++round) {
      const copy_need any_copy{.admits = is_checked_copy, .from = copy_stage::activated};
      WEIR_CO_TRY(const auto found, confirmed_copies(env(), *newest(), piece_id, any_copy));
      if (found.unconfirmed.empty()) {
        if (round == 0) // the caller has judged older records, or did not know the epoch
          env().directory->publish({notification::kind::check_passed, piece_id});
        co_return nothing{};
      }
      if (awaits_first_check(found.unconfirmed))
        co_return nothing{};
      WEIR_AWAIT(const auto done, runner_->run({piece_id, found.unconfirmed}));
      if (done.was_offline)
        break;
      WEIR_CO_CHECK(check_has_run(done, found.unconfirmed));
    }
    mark_at(key, current_epoch() + 1);
    co_return nothing{};
  }

  /// The copy checker begins that check at once, includes the piece's other copies, and announces the result.
  bool awaits_first_check(const std::vector<deal>& copies) const {
    return parts_.options.scheduled && !env().cluster
           && std::ranges::any_of(copies, [](const deal& d) { return grade(d).has(doubt::unchecked); });
  }

  static status check_has_run(const finished_round& done, const std::vector<deal>& copies) {
    WEIR_CHECK(done.outcome);
    for (const auto& d : copies)
      if (const auto found = done.results.find(d.uuid); found == done.results.end() || !found->second.retrieval)
        return fail(errc::precondition, "The copy at " + filecoin::to_text(d.provider)
                                            + " cannot be checked, so the node keeps what it would replace. "
                                            + done.local_failure);
    return {};
  }

  check_parts parts_;
  std::unique_ptr<check_runner> runner_;
};

} // namespace

std::shared_ptr<service> make_copy_confirmer(check_parts parts) {
  return std::make_shared<copy_confirmer>(std::move(parts));
}

} // namespace weir
