#pragma once
// Small numbers for contents, deals, buckets and users, for clients whose ids are integers. An object gets its number
// when it is first shown to such a client, and keeps it.
#include "node/operations/core/context.hpp"

namespace weir::api {

/// Returns 0 for an object that has no number yet.
result<std::uint64_t> number_of(const records::reader& r, const std::string& kind, const std::string& id);
/// Returns the id of the object. errc::invalid_argument unless `number` is decimal, errc::not_found.
result<std::string> id_of_number(const records::reader& r, const std::string& kind, std::string_view number);
/// Numbers those of `objects` that have no number, in order. Only their kinds and ids are used.
status assign_numbers(const context& c, std::vector<accounts::serial_number> objects, const reply<nothing>& done);

} // namespace weir::api
