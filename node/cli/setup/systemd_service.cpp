#include "node/cli/setup/systemd_service.hpp"

#include "actors/model/queue/daily_time.hpp"
#include "node/cli/saved_login.hpp"
#include "node/cli/support/run_headline.hpp"
#include "node/cli/support/run_program.hpp"
#include "node/config/default_file.hpp"
#include "node/config/options.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/support/file.hpp"
#include "storage/support/folder_checks.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace systemd {

namespace fs = std::filesystem;

constexpr std::string_view unit_mark = "# Written by `weir init`.";

/// One word of `ExecStart`. systemd expands variables in the arguments, but not in the program's path.
std::string quoted_word(const fs::path& path, bool is_argument) {
  std::string text = "\"";
  for (const char letter : path.string()) {
    if (letter == '"' || letter == '\\' || letter == '\n')
      text += '\\';
    else if (letter == '%' || (letter == '$' && is_argument))
      text += letter;
    text += letter == '\n' ? 'n' : letter;
  }
  return text + '"';
}

/// `OnFailure` would not do, because the unit never gives up restarting. The shell's line is for a program that is gone
/// or lacks a library.
std::string user_unit(const fs::path& program, const fs::path& config) {
  const std::string without_program =
      R"("$$0" --version >/dev/null || test -e "$$RUNTIME_DIRECTORY/told" || { notify-send --app-name=Weir )"
      R"(--urgency=critical "Weir: The node cannot start." "Nothing is backed up, because the program does not run." )"
      R"(&& touch "$$RUNTIME_DIRECTORY/told"; })";
  const auto command = [&](const char* words) {
    return quoted_word(program, false) + " " + words + " --config " + quoted_word(config, true);
  };
  return std::string{unit_mark} + "\n[Unit]\nDescription=Weir storage node\n\n[Service]\nType=notify\nExecStart="
         + command("node") + "\nExecStartPost=-" + command("alert service started") + "\nExecStopPost=-"
         + command("alert service stopped") + "\nExecStopPost=-/bin/sh -c '" + without_program + "' "
         + quoted_word(program, true) + R"(
RuntimeDirectory=weir
RuntimeDirectoryPreserve=yes
TimeoutStartSec=infinity
Restart=on-failure
RestartSec=5

[Install]
WantedBy=default.target
)";
}

result<fs::path> own_program() {
  std::error_code code;
  auto program = fs::read_symlink("/proc/self/exe", code);
  if (code)
    return os_error(code.value(), "The program's own path cannot be read.", "/proc/self/exe");
  return program;
}

bool enable_lingering() {
  const auto user = std::to_string(::getuid()); // without it, loginctl needs a login session
  return succeeds({"loginctl", "--no-ask-password", "enable-linger", user}, program_output::hidden);
}

std::string timer_service_unit(const fs::path& program, const fs::path& config_home, const daily_timer& timer) {
  auto command = quoted_word(program, false);
  for (const auto& word : timer.arguments)
    command += " " + quoted_word(word, true);
  return "[Unit]\nDescription=Weir backup\n\n[Service]\nEnvironment="
         + quoted_word("XDG_CONFIG_HOME=" + config_home.string(), false) + "\nExecStart=" + command
         + "\nRestartForceExitStatus=" + std::to_string(retry_later_status) + "\nRestartSec=15min\nNice=10\n";
}

/// systemd leaves out a day whose time does not exist, as when summer time begins. So those days get a line each.
std::string lines_for_skipped_days(const std::string& at) {
  constexpr int days = 30 * 365;
  const int minutes = queue::parse_time_of_day(at).value_or(0);
  std::string lines;
  auto next = wall_clock();
  for (int day = 0; day < days; ++day) {
    next = queue::next_time_of_day(minutes, next);
    if (local_time_text(next.value / 1000, "%H:%M") != at)
      lines += local_time_text(next.value / 1000, "OnCalendar=%F %T\n");
  }
  return lines;
}

std::string timer_unit(const daily_timer& timer) {
  return "[Unit]\nDescription=Daily Weir backup\n\n[Timer]\nOnCalendar=*-*-* " + timer.at + ":00\n"
         + lines_for_skipped_days(timer.at) + "Persistent=true\n\n[Install]\nWantedBy=timers.target\n";
}

/// `scope` is --user or --system.
status enable_and_start(context& c, const std::string& scope, const std::string& unit) {
  const std::string option = scope == "--user" ? " --user" : "";
  if (!succeeds({"systemctl", scope, "daemon-reload"}) || !succeeds({"systemctl", scope, "enable", "--quiet", unit}))
    return fail(errc::precondition, "The node is set up, but systemd did not enable its service. Run `systemctl"
                                        + option + " enable --now " + unit + "`, or start the node with `weir node`.");
  if (!succeeds({"systemctl", scope, "restart", "weir.service"}))
    return fail(errc::precondition,
                "The node is set up, but its service did not start. `journalctl" + option + " -u weir` says why.");
  c.note("The node runs as a service. `journalctl" + option + " -u weir` shows its log.");
  return {};
}

} // namespace systemd

bool has_user_manager() {
  return succeeds({"systemctl", "--user", "show-environment"}, program_output::hidden);
}

status start_user_service(context& c, const std::filesystem::path& config, bool force) {
  const auto unit = config.parent_path().parent_path() / "systemd/user/weir.service";
  if (const auto earlier = read_small_file(unit); earlier && !earlier->starts_with(systemd::unit_mark) && !force)
    return fail(errc::already_exists, "Another unit has this name. Remove it, and run `weir init --service`.",
                unit.string());
  WEIR_TRY(const auto program, systemd::own_program());
  std::error_code code;
  if (std::filesystem::create_directories(unit.parent_path(), code); code)
    return os_error(code.value(), "The folder of the unit cannot be created.", unit.parent_path());
  WEIR_CHECK(write_file_durably(unit, as_bytes(systemd::user_unit(program, config))));
  WEIR_CHECK(systemd::enable_and_start(c, "--user", unit.string()));
  if (!systemd::enable_lingering())
    c.note("warning: the service stops when you log out. To keep it running, run `sudo loginctl enable-linger $USER`.");
  return {};
}

status start_user_timer(context& c, const daily_timer& timer) {
  WEIR_TRY(const auto config, default_config_file());
  WEIR_TRY(const auto program, systemd::own_program());
  const auto config_home = config.parent_path().parent_path();
  const auto stem = (config_home / "systemd/user" / timer.name).string();
  const std::string mark = "# Written by `weir backup --from-here`.\n";
  WEIR_CHECK(write_private_file(stem + ".service", mark + systemd::timer_service_unit(program, config_home, timer)));
  WEIR_CHECK(write_private_file(stem + ".timer", mark + systemd::timer_unit(timer)));
  if (!succeeds({"systemctl", "--user", "daemon-reload"})
      || !succeeds({"systemctl", "--user", "enable", "--quiet", stem + ".timer"})
      || !succeeds({"systemctl", "--user", "restart", timer.name + ".timer"}))
    return fail(errc::precondition, "systemd did not start the timer.", timer.name + ".timer");
  if (!systemd::enable_lingering())
    c.note("The timer runs only while you are logged in. To change that, run `sudo loginctl enable-linger $USER`.");
  return {};
}

result<service_account> find_service_account() {
  if (::geteuid() != 0)
    return fail(errc::usage,
                "--system needs root. Run it with sudo, or pass --service for a service of your own user.");
  if (::getpwnam("weir") == nullptr)
    succeeds({"systemd-sysusers", "weir.conf"}, program_output::hidden);
  const auto* found = ::getpwnam("weir");
  if (found == nullptr)
    return fail(errc::precondition, "The user weir does not exist. Install the package, or run `./dev install`.");
  return service_account{found->pw_uid, found->pw_gid};
}

bool is_system_config_unused() {
  if (std::error_code ignored; !std::filesystem::exists(system_config_file, ignored))
    return true;
  const auto text = read_user_file(system_config_file);
  const auto values = text ? parse_config(*text) : text.error();
  return values && std::ranges::all_of(*values, [](const auto& setting) {
           return setting.first == "data" && setting.second == system_data_folder;
         });
}

status run_as(const service_account& account, const std::filesystem::path& data, const std::function<status()>& work) {
  if (is_blank_folder(data)) {
    WEIR_CHECK(make_folder(data, 0700));
    if (::chown(data.c_str(), account.user, account.group) != 0)
      return os_error(errno, "The data folder cannot be given to the user weir.", data);
  }
  const auto group = ::getegid();
  const bool has_changed = ::setegid(account.group) == 0 && ::seteuid(account.user) == 0;
  auto done = has_changed ? work() : status{os_error(errno, "The command cannot act as the user weir.", data)};
  if (::seteuid(0) != 0 || ::setegid(group) != 0)
    return os_error(errno, "The command cannot act as root again.", data);
  return done;
}

status write_system_config(const service_account& account, const std::string& text) {
  WEIR_CHECK(write_file_durably(system_config_file, as_bytes(text), 0600));
  if (::chown(system_config_file, 0, account.group) != 0 || ::chmod(system_config_file, 0640) != 0)
    return os_error(errno, "The configuration cannot be given to the group weir.", system_config_file);
  return {};
}

status start_system_service(context& c) {
  return systemd::enable_and_start(c, "--system", "weir.service");
}

} // namespace weir::cli
