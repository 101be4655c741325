#include "actors/accounts/users/account_service.hpp"

#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::accounts {

namespace {

constexpr std::size_t max_unnumbered = 1'000'000, numbers_per_transaction = 2000;

result<transaction_builder> give_numbers(const records::reader& state, std::span<const serial_number> objects) {
  records::transaction_batch batch{state};
  for (auto object : objects) {
    WEIR_TRY(const auto known, number_of(batch, object.kind, object.id));
    if (known != 0)
      continue;
    WEIR_TRY(const auto last, number_of(batch, object.kind, {}));
    object.number = last + 1;
    transaction_builder t;
    t.create(object).create(numbered_object{object}).put(serial_number{object.kind, {}, object.number});
    batch.add(std::move(t));
  }
  return std::move(batch).take();
}

} // namespace

result<std::uint64_t> number_of(const records::reader& state, const std::string& kind, const std::string& id) {
  WEIR_TRY(const auto found, state.find<serial_number>({kind, id}));
  return found ? found->value.number : 0;
}

account_service::account_service(account_parts given) : parts{std::move(given)} {
  serve_users();
  serve_logins();
  serve_invitations();
  serve_provider_profiles();
  serve(&account_service::assign_numbers);
}

task<nothing> account_service::assign_numbers(const request_context& /* c */, const number_objects& q) {
  if (unnumbered_.size() + q.objects.size() > max_unnumbered)
    return fail(errc::overloaded, "Too many objects are waiting for a number. Try again later.", {},
                std::to_string(max_unnumbered));
  unnumbered_.insert(unnumbered_.end(), q.objects.begin(), q.objects.end());
  return await_pass("serial numbers");
}

task<nothing> account_service::reconcile(const std::string& /* key */) {
  const auto objects = std::exchange(unnumbered_, {});
  for (std::span rest{objects}; !rest.empty();) {
    const auto part = rest.first(std::min(rest.size(), numbers_per_transaction));
    WEIR_AWAIT_CHECK(commit([part](auto& newest) { return give_numbers(newest, part); }, {.patient = false}));
    crash_point("account.numbered");
    rest = rest.subspan(part.size());
  }
  co_return nothing{};
}

/// Ends the owner's claims of providers.
task<nothing> account_service::remove_owned(const owner_id& owner) {
  return commit([owner](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(newest.each<provider_profile>([&](const stored<provider_profile>& claimed) {
      auto unclaimed = claimed.value;
      if (std::exchange(unclaimed.owner, {}) == owner)
        t.update(claimed, unclaimed);
    }));
    return t;
  });
}

} // namespace weir::accounts
