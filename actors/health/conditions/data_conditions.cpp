#include "actors/health/conditions/data_conditions.hpp"

#include "actors/model/budgets/owner_budget_problem.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::health {

namespace {

/// An FFS instance has its own wallet and terms, but a provider that stops serving is not its doing.
bool is_tenants_own(const attention_item& cause) {
  return !ffs::instance_of(cause.owner).value.empty() && cause.problem.code != errc::unreachable
         && cause.problem.code != errc::needs_approval && cause.problem.code != errc::disk_full;
}

/// A user's own cause gets its own id, so that it neither hides nor ages one of the node.
condition condition_of_cause(condition_code code, attention_item cause, std::string key = {}) {
  const auto whose = budgets::is_owner_budget_problem(cause.problem) ? "user"
                     : is_tenants_own(cause)                         ? cause.owner.value
                                                                     : "";
  key += key.empty() || whose.empty() ? whose : ":" + whose;
  auto made = condition::of(code, std::move(cause), key);
  made.is_users_own = !whose.empty();
  return made;
}

const char* remedy_for_block(const condition& blocked) {
  switch (blocked.problem.code) {
  case errc::insufficient_funds:
    return "Add the funds that the message names. For warm storage, `weir warm` shows how much USDFC and FIL to send, "
           "and where.";
  case errc::over_budget:
    return "Set or raise the budget that the message names. One that is spent has room again when its period has "
           "passed.";
  case errc::needs_approval:
    return "Add more data, or accept the padding with `weir piece approve PIECE`.";
  case errc::disk_full:
    return "Free space on the disk of the data folder.";
  default:
    return kind_of(blocked.type).remedy;
  }
}

condition classify_cause(attention_item cause, const summary_view& summary) {
  using enum condition_code;
  if (cause.kind == "chain" || cause.kind == "seed")
    return condition::of(cause.kind == "chain" ? deals_not_followed : seed_unreadable, cause);
  if (cause.kind == "deal" && cause.problem.code == errc::needs_approval) {
    auto made = condition::of(copy_unhealthy, std::move(cause), "stopped");
    made.severity = severity::serious;
    made.remedy = "Check that this node can download from providers (`weir doctor`). Then buy another round with the "
                  "`weir piece approve` that the message names.";
    return made;
  }
  if (cause.kind == "deal")
    return condition::of(copy_unhealthy, std::move(cause));
  if (cause.kind == "config") {
    auto made = condition_of_cause(config_unmet, std::move(cause));
    made.severity = made.heavy == trouble::weight::ends ? severity::warning : made.severity;
    return made;
  }
  if (cause.kind == "proofs")
    return condition::of(warm_sets_unread, std::move(cause));
  // The example of a cause can be out of date, so the totals decide.
  if (cause.verdict == data_verdict::lost && summary.of(content_health::lost).count > 0) {
    auto made = condition::of(data_lost, std::move(cause));
    if (made.problem.code == errc::changed) // see datasets::loss_by_source
      made.remedy = "Bring the file back, or run the command that the message names.";
    return made;
  }
  if (cause.verdict == data_verdict::at_risk && summary.verdict >= data_verdict::at_risk) {
    auto made = condition_of_cause(data_at_risk, std::move(cause));
    made.remedy = remedy_for_block(made);
    return made;
  }
  return cause.has_failed ? condition_of_cause(data_failed, std::move(cause)) : waiting_condition(std::move(cause));
}

/// Adds a cause for the contents of the total that no other one names.
void add_remainder(std::vector<condition>& found, condition_code code, data_verdict verdict, content_sum total,
                   problem why) {
  auto left = total.count;
  for (const auto& each : found)
    if (each.verdict == verdict)
      left -= std::min(left, each.count);
  if (left > 0)
    found.push_back(condition::of(
        code,
        {{"contents", to_string(verdict), {}, {}, std::move(why), "weir ls", trouble::weight::fewer, verdict}, left}));
  for (auto& each : found)
    if (each.type == code && !each.is_users_own)
      each.bytes = total.bytes;
}

std::string providers_text(const std::set<std::string>& providers) {
  constexpr std::ptrdiff_t max_named = 10;
  const std::vector<std::string> names{providers.begin(),
                                       std::next(providers.begin(), std::min(max_named, std::ssize(providers)))};
  return join_with(names, ", ");
}

std::string outage_text(const outage_survey& outages) {
  const auto names = providers_text(outages.providers);
  auto text = outages.providers.empty()       ? std::string{}
              : outages.providers.size() == 1 ? " The provider " + names + " does not return or prove its copies."
                                              : " These providers do not return or prove their copies: " + names + ".";
  if (!outages.replaced.empty())
    text += " The copies at " + providers_text(outages.replaced) + " no longer count.";
  return text;
}

/// Makes a notice of data at risk that needs nobody. It becomes serious if nothing advances.
void make_notice(condition& c, const outage_survey& outages) {
  /// A copy is written off after seven days of failures.
  constexpr std::int64_t max_outage_ms = (unreadable_after * epoch_seconds * 1000) + max_delay_ms;
  c.severity = severity::notice;
  if (!outages.has_repairs && outages.providers.empty()) { // the contents follow their deals in a moment
    c.id += ":unexplained";
    c.ageing = ageing::uptime;
    return;
  }
  c.ageing = ageing::running_time;
  if (outages.has_repairs) {
    c.id += ":repair";
    c.progress = static_cast<std::uint64_t>(outages.repaired_at.value);
    c.problem.message += " A copy is sound, and the node is arranging new ones.";
    c.remedy = "The node does that by itself. If it makes no progress, `weir explain NAME` shows why.";
    return;
  }
  c.id += ":outage";
  c.delay_ms = max_outage_ms;
  c.progress = std::hash<std::string>{}(providers_text(outages.providers));
  c.problem.message += " Another copy is sound.";
  c.remedy = "The node keeps checking, and replaces the copies that have failed for seven days.";
}

/// Names the providers, and makes notices of what the node ends by itself.
void explain_outages(std::vector<condition>& found, const caller& who, const outage_survey& outages) {
  const bool is_endangered = std::ranges::any_of(outages.endangered, [&who](const owner_id& o) { return who.sees(o); });
  for (auto& each : found) {
    const bool is_handled = !is_endangered && (outages.has_repairs || !outages.providers.empty());
    if (each.type == condition_code::copy_unhealthy && each.severity == severity::warning && is_handled)
      each.severity = severity::notice;
    if (each.type != condition_code::data_at_risk || (each.kind != "contents" && needs_person(each.problem)))
      continue;
    if (each.kind != "content" || each.problem.code != errc::unreachable) // that of a failed check names them
      each.problem.message += outage_text(outages);
    if (!is_endangered)
      make_notice(each, outages);
  }
}

} // namespace

bool needs_person(const problem& why) {
  constexpr std::array codes{errc::insufficient_funds, errc::over_budget, errc::needs_approval,  errc::price_too_high,
                             errc::precondition,       errc::disk_full,   errc::too_large,       errc::forbidden,
                             errc::unauthenticated,    errc::unsupported, errc::invalid_argument};
  return std::ranges::count(codes, why.code) > 0;
}

condition waiting_condition(attention_item cause) {
  const auto code = cause.problem.code;
  const bool wants_copies = cause.verdict != data_verdict::unprotected;
  const bool is_blocked = wants_copies && needs_person(cause.problem);
  // The deals of a piece show whether it advances: see stalled_data.hpp.
  const bool is_unpacked = cause.kind == "bucket" || cause.is_unpacked;
  auto made = condition_of_cause(is_blocked ? condition_code::data_blocked : condition_code::data_waiting,
                                 std::move(cause), std::string{to_string(code)});
  if (is_unprotected_cause(made.problem)) {
    made.remedy = "Add a vault that takes the data, on another disk: `weir vault add NAME DIR`.";
  } else if (is_blocked) {
    made.ageing = ageing::calendar;
    made.remedy = remedy_for_block(made);
  } else if (wants_copies && is_unpacked && code != errc::no_network) {
    made.id += ":packing";
    made.ageing = ageing::running_time;
  }
  return made;
}

bool awaits_outage_survey(const condition& c) {
  return c.type == condition_code::data_at_risk && c.ageing == ageing::uptime && c.severity == severity::notice;
}

std::vector<condition> take_data_conditions(summary_view& summary, const caller& who,
                                            const std::optional<outage_survey>& outages) {
  std::vector<condition> found;
  for (auto& cause : std::exchange(summary.attention, {}))
    found.push_back(classify_cause(std::move(cause), summary));
  add_remainder(found, condition_code::data_lost, data_verdict::lost, summary.of(content_health::lost),
                lost_content_problem());
  add_remainder(found, condition_code::data_at_risk, data_verdict::at_risk,
                summary.of(content_health::under_replicated),
                {errc::precondition, "Some contents have fewer sound copies than they need."});
  if (outages)
    explain_outages(found, who, *outages);
  return found;
}

} // namespace weir::health
