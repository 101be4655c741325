#pragma once
// Puts the conditions that follow from another one under it, so that a cause is listed first and alerts once.
#include "actors/health/conditions/condition.hpp"

namespace weir::health {

/// Sets `caused_by` and sorts the list, whose severities and mutes are final. A cause becomes as severe as its worst
/// effect. A notice or a muted condition has no effects, so a mute hides only the condition that it names.
void group_effects(std::vector<condition>& causes);

/// Whether it is the failure of a service that lies between a run and the proof of its copies.
bool is_service_of_backups(const condition& c);

} // namespace weir::health
