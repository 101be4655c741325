#pragma once
// What users store and cost, how safe it is, and what their budgets leave. It reads one content of each group, and
// blocks.
#include "actors/model/budgets/budget_usage.hpp"
#include "node/operations/accounts/requests.hpp"

#include <map>

namespace weir::api {

/// Use one for many users, because they share the work. The context and the records must outlive it.
class user_survey {
public:
  user_survey(const context& c, const records::reader& state);

  result<user_with_usage> read(const accounts::user& account);
  /// Sets both budgets of the view, and the warning.
  status add_budgets(accounts::user_view& view);

private:
  struct storage_kinds {
    bool market = false, warm = false;
  };

  status add_collections(user_with_usage& shown) const;
  status add_contents(user_with_usage& shown);
  status add_recent_write(user_with_usage& shown);
  result<storage_kinds> storage_in_use(const accounts::user& account) const;
  result<token_amount> rent_used_by(const owner_id& owner);

  const context& c_;
  const records::reader& state_;
  assessor judge_;
  std::optional<std::map<owner_id, content_id>> recent_contents_; ///< each owner's newest
  std::optional<budgets::owner_amounts> rent_used_, fees_;
  token_amount fees_per_copy_; ///< read with `rent_used_`
};

} // namespace weir::api
