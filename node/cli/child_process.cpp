#include "node/cli/child_process.hpp"

#include <algorithm>
#include <array>
#include <csignal>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace weir::cli {

result<json::value> child_process::start(std::vector<std::string> arguments, const std::filesystem::path& log) {
  arguments.insert(arguments.begin(), "weir");
  arguments.emplace_back("--json");
  std::vector<char*> argv(arguments.size() + 1);
  std::ranges::transform(arguments, argv.begin(), [](std::string& word) { return word.data(); });
  WEIR_TRY(const auto errors, open_descriptor(log, O_WRONLY | O_CREAT | O_TRUNC));
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return os_error(errno, "A pipe cannot be created", log);
  output_ = file_descriptor{ends[0]};
  file_descriptor write_end{ends[1]};
  const auto pid = ::fork();
  if (pid < 0)
    return os_error(errno, "A process cannot be started", log);
  if (pid == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::dup2(write_end.get(), STDOUT_FILENO);
    ::dup2(errors.get(), STDERR_FILENO);
    ::execv("/proc/self/exe", argv.data());
    ::_exit(127);
  }
  pid_ = pid;
  write_end.close();
  std::string line;
  for (char next = 0; ::read(output_.get(), &next, 1) == 1; line += next)
    if (next == '\n')
      return json::parse(line);
  return fail(errc::precondition, "`weir " + arguments[1] + "` did not start: " + read_small_file(log).value_or(""));
}

void child_process::kill() {
  if (const auto pid = pid_.exchange(0); pid != 0 && ::kill(pid, SIGKILL) == 0)
    ::waitpid(pid, nullptr, 0);
}

} // namespace weir::cli
