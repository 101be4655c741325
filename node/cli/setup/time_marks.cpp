#include "node/cli/setup/time_marks.hpp"

#include "adapters/json/build.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/support/file.hpp"

namespace weir::cli {

time_marks::time_marks(std::filesystem::path file) : file_{std::move(file)}, now_{devnet_clock()()} {
  const auto saved = json::parse(read_small_file(file_).value_or("")).value_or({});
  for (const auto& [name, value] : saved.members)
    if (const auto time = value.i64())
      marks_[name] = unix_ms{*time};
}

std::optional<unix_ms> time_marks::time_of(const std::string& name) const {
  const auto found = marks_.find(name);
  return found == marks_.end() ? std::nullopt : std::optional{found->second};
}

bool time_marks::is_within(const std::string& name, std::chrono::milliseconds age) const {
  const auto time = time_of(name);
  return time && *time <= now_ && time->value > now_.value - age.count();
}

void time_marks::set(const std::string& name) {
  marks_[name] = now_;
  save();
}

void time_marks::clear(std::initializer_list<const char*> names) {
  std::size_t erased = 0;
  for (const char* name : names)
    erased += marks_.erase(name);
  if (erased > 0)
    save();
}

void time_marks::save() const {
  auto all = json::object();
  for (const auto& [name, time] : marks_)
    all.members.emplace_back(name, json::scalar(time.value));
  if (!file_.empty())
    std::ignore = write_file_durably(file_, as_bytes(all.dump()), 0600);
}

} // namespace weir::cli
