#include "actors/datasets/replication/plain_cars.hpp"

#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/encryption/encryption_rules.hpp"

namespace weir::datasets {

namespace {

/// What was decided for the CARs when they were made.
result<encryption_choice> choice_of_cars(const records::reader& state, const replication& wanted) {
  if (wanted.single_deal) {
    WEIR_TRY(const auto p, state.find<piece>(wanted.piece_cid));
    return p && p->value.encrypted ? encryption_choice::on : encryption_choice::inherit;
  }
  if (wanted.dataset.empty())
    return encryption_choice::inherit;
  WEIR_TRY(const auto set, state.get<dataset>(wanted.dataset));
  WEIR_TRY(const auto options, options_of(state, wanted.dataset));
  return set.value.is_public ? encryption_choice::off : options.encryption;
}

} // namespace

status check_encryption_choice(const records::reader& state, const archive_context* archive, const replication& wanted,
                               encryption_choice choice) {
  WEIR_TRY(const auto of_cars, choice_of_cars(state, wanted));
  if (of_cars == encryption_choice::on && choice == encryption_choice::off)
    return fail(errc::precondition, "The data is encrypted, and providers get only its ciphertext. Leave out "
                                    "--no-encrypt.");
  WEIR_TRY(const bool encrypts, resolves_to_encryption(state, archive, first_choice(choice, of_cars)));
  if (!encrypts || of_cars == encryption_choice::on)
    return {};
  return fail(errc::precondition,
              "Encryption is on, but providers would get this data unencrypted. Pass --no-encrypt (`encryption`: "
              "`off`) to allow that, or prepare an encrypted data set.");
}

} // namespace weir::datasets
