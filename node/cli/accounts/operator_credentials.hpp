#pragma once
// How commands list the credentials that have the operator's rights.
#include "actors/model/credentials/operator_credentials.hpp"
#include "node/cli/context.hpp"

namespace weir::cli {

/// The items of GET /operator-credentials. A caller who is no admin gets none.
result<json::value> read_operator_credentials(context& c, const query& of);
json::value to_json(const credentials::operator_credentials& all);

/// Names those that end, and those that stay with the command that ends each. With --json it writes to standard error.
void print_operator_credentials(context& c, const json::value& all, bool is_done, bool is_reversible = false);
/// What a withdrawal does to a credential, such as "would end". Disabling a user is reversible.
std::string withdrawal_verb(bool is_done, bool is_reversible);

} // namespace weir::cli
