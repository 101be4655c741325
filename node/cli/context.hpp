#pragma once
// What a command is given: what was typed, the node, and where to write.
// With --json standard output has one JSON object per line and nothing else;
// progress and errors go to standard error.
#include "node/cli/client.hpp"
#include "node/cli/options.hpp"

#include <iosfwd>
#include <memory>

namespace weir::cli {

class context {
public:
  context(const command& c, parsed p, std::ostream& out, std::ostream& err);
  ~context();

  const command& which() const { return command_; }
  const parsed& given() const { return parsed_; }
  /// For replacing a name with the id that it stands for.
  parsed& given() { return parsed_; }
  const std::string& argument(std::size_t i) const { return parsed_.arguments.at(i); }
  bool json() const { return json_; }
  client& node();
  void use_node(std::shared_ptr<local_api> local) { client_ = std::make_unique<client>(std::move(local)); }

  /// A line on standard output, control characters escaped.
  void line(const std::string& text);
  /// One object of --json.
  void object(const std::string& json);
  void object(const json::value& v) { object(v.dump()); }
  /// Prints `answer` with --json, and `text` without. Returns the exit status 0.
  int print(const json::value& answer, const std::string& text);
  /// A remark on standard error.
  void note(const std::string& text);
  std::ostream& out() { return out_; }
  std::ostream& err() { return err_; }

  /// Tells the error, without anything that looks like a secret, and gives its exit status.
  int fail(const error& e);
  template <class T>
  int done(const result<T>& r) {
    return r ? 0 : fail(r.error());
  }

private:
  /// By the options, the environment, the saved login and the configuration of `weir init`, in this order.
  result<std::unique_ptr<client>> choose_node();

  const command& command_;
  parsed parsed_;
  bool json_;
  bool uses_saved_login_ = false;
  std::ostream& out_;
  std::ostream& err_;
  std::unique_ptr<client> client_;
};

/// All commands, in the order of the overview.
std::span<const command> commands();

/// An error as --json prints it, with the members of the API's errors. Anything that looks like a secret is removed.
std::string error_json(std::string_view command_name, const error& e, bool is_value_public = false);

/// Control characters (C0, C1, bidirectional overrides) and bytes that are not UTF-8 as \xNN: safe on a terminal.
std::string printable(std::string_view text);

} // namespace weir::cli
