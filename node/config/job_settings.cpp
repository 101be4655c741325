#include "node/config/job_settings.hpp"

#include "actors/model/queue/job_records.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/values.hpp"

namespace weir {

namespace {

status set_job_setting(queue::job_settings& s, std::string_view key, const std::string& value) {
  auto count = [&](std::uint32_t& field) -> status {
    WEIR_TRY(const auto number, parse_number(value));
    field = static_cast<std::uint32_t>(std::min<std::uint64_t>(number, UINT32_MAX));
    return {};
  };
  for (const auto& [name, text] :
       {std::pair{"kind", &s.kind}, {"at", &s.at}, {"on", &s.on}, {"source", &s.source}, {"target", &s.target}})
    if (key == name)
      return *text = value, status{};
  if (key == "every" || key == "older-than")
    return into(key == "every" ? s.every : s.older_than, parse_seconds(value));
  if (key == "retries" || key == "keep")
    return count(key == "keep" ? s.keep : s.retries);
  if (key == "expect-every")
    return into(s.expect_every, arrival_rhythm::parse(value));
  if (key == "max-wait")
    return into(s.max_wait, parse_seconds(value));
  if (key == "min-size")
    return into(s.min_size, parse_size(value));
  for (const auto& [name, flag] : {std::pair{"repair", &s.repair},
                                   {"delete", &s.deletes},
                                   {"delete-excluded", &s.delete_excluded},
                                   {"allow-empty", &s.allow_empty},
                                   {"exclude-caches", &s.exclude_caches},
                                   {"one-file-system", &s.one_file_system},
                                   {"ignore-ctime", &s.ignore_ctime},
                                   {"no-watch", &s.no_watch}})
    if (key == name)
      return into_switch(*flag, value);
  if (key == "links" || key == "folders") // always kept; an upgraded node must start with its configuration file
    return {};
  if (key == "exclude") {
    for (const auto pattern : split_views(value, '\n'))
      if (!pattern.empty())
        s.exclude.emplace_back(pattern);
    return {};
  }
  constexpr auto keys = std::to_array<std::string_view>(
      {"kind",           "every",           "on",       "retries", "source",       "target",          "keep",
       "older-than",     "min-size",        "repair",   "exclude", "delete",       "delete-excluded", "allow-empty",
       "exclude-caches", "one-file-system", "no-watch", "at",      "expect-every", "max-wait",        "ignore-ctime"});
  return unknown_name("Unknown setting of a job.", key, keys);
}

} // namespace

status apply_job(std::map<std::string, std::string>& into, std::string_view path, const std::string& value) {
  const auto dot = path.find('.');
  WEIR_CHECK(check_section_name("job", path.substr(0, dot)));
  queue::job_settings scratch;
  WEIR_CHECK(set_job_setting(scratch, dot == std::string_view::npos ? "" : path.substr(dot + 1), value));
  into[std::string{path}] = value;
  return {};
}

result<std::vector<queue::queue_job>> jobs_of(const std::map<std::string, std::string>& settings) {
  std::vector<queue::queue_job> jobs;
  for (const auto& [path, value] : settings) {
    const auto name = path.substr(0, path.find('.'));
    if (jobs.empty() || jobs.back().name != name)
      jobs.push_back({queue::node_owner, name, "config", {.kind = name}, true});
    WEIR_CHECK(set_job_setting(jobs.back().settings, std::string_view{path}.substr(name.size() + 1), value));
  }
  for (const auto& job : jobs)
    if (const auto checked = queue::check_job(job); !checked)
      return fail(errc::usage, "jobs." + job.name + ": " + checked.error().message, checked.error().value);
  return jobs;
}

} // namespace weir
