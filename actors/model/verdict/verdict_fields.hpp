#pragma once
// The fields `verdict`, `asOf` and `keptUntil` of responses.
#include "actors/model/verdict/verdict.hpp"
#include "actors/support/schema/records.hpp"

namespace weir::schema {

WEIR_SCHEMA_TYPE(data_verdict)

void describe_dates(builder& f, verdict_dates& dates);
void describe_verdict(builder& f, data_verdict& verdict, verdict_dates& dates);
/// Also adds `problem`, for a record that has no `problem` of its own.
void describe_assessment(builder& f, assessment& found);
/// Adds fields that have no member. The verdict is that of the record alone, and the dates are 0.
void describe_verdict(builder& f, content& record);

} // namespace weir::schema
