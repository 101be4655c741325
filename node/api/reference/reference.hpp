#pragma once
// The documents that are generated from the operation table. None needs a running node.
#include "node/operations/core/operation.hpp"

#include <map>

namespace weir::api {

/// OpenAPI 3.1 of all listeners.
std::string openapi_document();
/// The named response types, for the dashboard.
std::string typescript_types();
/// Markdown pages.
std::string api_reference();
std::string error_reference();

/// Every named type that a request or a response can contain.
std::map<std::string_view, const schema::type*> named_types();
/// Who may call an operation, as one or two sentences.
std::string access_text(access rule);
/// The field's help, followed by its unit, range and limit.
std::string field_description(const schema::field& f);
/// The allowed values of a field; empty when any is allowed.
const std::vector<std::string_view>& allowed_values(const schema::field& f, const schema::type& of);

} // namespace weir::api
