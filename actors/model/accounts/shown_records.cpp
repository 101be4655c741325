#include "actors/support/schema/shown_records.hpp"

namespace weir {

shown_records shown_account_records() {
  return {
      show_fields<accounts::user>({"name admin created quota disabled deleting deleted address"}, allow::account_reader,
                                  shown::to_key_owner),
      show_fields<accounts::invitation>({.names = "createdBy created expires quota claimedBy", .has_secret_key = true}),
      show_fields<accounts::provider_profile>({"provider name suspended reason byOperator"}, allow::account_reader),
  };
}

} // namespace weir
