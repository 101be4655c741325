#pragma once
// The command and configuration references, as Markdown and as man pages.
#include <map>
#include <string>

namespace weir::cli {

std::string command_reference();
std::string configuration_reference();
/// The pages by path, as in "man1/weir-add.1".
std::map<std::string, std::string> man_pages();

} // namespace weir::cli
