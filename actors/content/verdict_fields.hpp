#pragma once
// The field `verdict` of responses.
#include "actors/content/verdict.hpp"
#include "actors/support/schema/records.hpp"

namespace weir::schema {

WEIR_SCHEMA_TYPE(data_verdict)

void describe_verdict(builder& f, data_verdict& verdict);
/// Adds `verdict` and `problem`, for a record that has no `problem` of its own.
void describe_assessment(builder& f, assessment& found);
/// Adds a field that has no member: its value is computed from the record when the response is written.
void describe_verdict(builder& f, content& record);

} // namespace weir::schema
