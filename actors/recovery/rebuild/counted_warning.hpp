#pragma once
#include "actors/recovery/rebuild/report.hpp"

namespace weir::recovery {

/// One warning about any number of things, which names the first few.
class counted_warning {
public:
  void add(const std::string& name) {
    if (++count_ <= max_named)
      names_ += (count_ == 1 ? "" : ", ") + name;
  }

  void report_to(report& found, const char* code, const std::string& subject, const char* advice) const {
    if (count_ > 0)
      found.warn(code, subject + ": " + names_
                           + (count_ > max_named ? " and " + std::to_string(count_ - max_named) + " more. " : ". ")
                           + advice);
  }

private:
  static constexpr std::size_t max_named = 10;
  std::size_t count_ = 0;
  std::string names_;
};

} // namespace weir::recovery
