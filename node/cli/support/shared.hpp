#pragma once
// What several commands need: finding contents by what a person typed, and
// showing their deals.
#include "node/cli/context.hpp"

#include <string>
#include <vector>

namespace weir::cli {

/// "CID", "CID/path/inside", or the id of a content.
struct named_content {
  std::string name; ///< CID or id
  std::string path; ///< inside it, without the leading "/"
};
named_content take_apart(const std::string& text);
bool is_uuid(std::string_view text);

/// All contents with this CID (or the one with this id) that the caller may see,
/// with deals and pieces. errc::not_found when there is none.
result<std::vector<json::value>> contents_of(client& node, const std::string& name);
/// One text for each path and old version in the response of `GET /contents/{id}`.
std::vector<std::string> places_in_collections(const json::value& content);

/// The owner of what the caller adds: an operator sees others' things beside his own.
result<std::string> owner_of_caller(client& node);

/// The buckets that a person means by an id or a name, which each successor of
/// a ready one has, too. "global" is always the node's own, whatever a user
/// called theirs. errc::not_found when there is none.
result<std::vector<json::value>> buckets_called(client& node, const std::string& name);

/// Whether the node has no network, and keeps its data in vaults.
bool has_only_vaults(client& node);
/// "4 of 6 active"; deals of a content against its promise.
std::string copies_text(bool is_in_vaults, const json::value& content);
/// How many deals of a content have reached a state that counts as `state` or more.
std::size_t deals_at_least(const json::value& content, std::string_view state);

/// The entry of --json for a content: cid, size, state, bucket, piece, pieceSize, deals.
result<std::string> status_object(client& node, const json::value& content);

/// Of attoFIL: "2.5 FIL"; "unknown" for null.
std::string fil_of(const json::value& atto);
/// A body with one member.
std::string one_member(std::string_view name, const std::string& value);

/// "1 deal", "2 deals".
std::string counted(std::uint64_t count, const std::string& noun);
/// Replaces each "{member.inner}" in `pattern` with that member of `item`, and "{0}" with the first argument. A format
/// may follow a colon: size, fil, datacap, time, minute, short, list, yes (empty for false) or yesno.
std::string fill(std::string_view pattern, const json::value& item, std::span<const std::string> arguments = {});

/// "2026-11-21T10:00Z", for tables.
std::string minute_text(std::int64_t seconds_since_1970);
/// "safe, as of 2026-11-21T10:00Z, kept until 2028-04-23T10:00Z"
std::string verdict_text(const json::value& item);
/// A member as `show_members` prints it.
std::string value_for_people(const std::string& name, const json::value& v);

inline const option limit_option{"limit", "N", "list at most this many", false, {}, not_sent};
inline const option instance_option{"instance", "INSTANCE", "the instance to act on (default: that of the token)",
                                    false,      {},         not_sent};
inline const option dry_run_option{"dry-run", "", "show what would be removed, and change nothing",
                                   false,     {}, not_sent};
inline const option from_option{"from", "SOURCE", "read only from this source", false, {"local", "provider"}};

/// The route of --instance, or of the token's instance.
std::string instance_path(context& c);
/// The default address in the list at `wallets_path`.
result<std::string> default_address(context& c, const std::string& wallets_path = "/wallets");
/// Prints what a command removed, or with --dry-run would remove, and on standard error what is left. With --json a
/// dry run prints an object, and a real one only notes. The paths and old versions of `content` are listed too.
/// Returns the exit status 0.
int report_removal(context& c, const std::string& id, const std::string& removed, const std::vector<std::string>& left,
                   const json::value& content = {});

/// A column of a table. Its cells come from a pattern for `fill` or from a function of the item.
struct column {
  using function = std::function<std::string(const json::value&)>;
  column(std::string heading, function cell) : heading{std::move(heading)}, cell{std::move(cell)} {}
  column(const char* heading, const char* pattern)
      : column{heading, [pattern](const json::value& item) { return fill(pattern, item); }} {}

  std::string heading;
  function cell;
};
struct list_source {
  std::string path;
  query what;
};
/// Prints the items of several lists that `keep` accepts, up to --limit: as a table, or with --json unchanged.
result<int> list_all(context& c, const std::vector<list_source>& sources, const std::vector<column>& columns,
                     const std::function<bool(const json::value&)>& keep = {});
void print_table(context& c, const std::vector<column>& columns, const std::vector<json::value>& items,
                 const std::string& indent = {});
/// A column with the day of the epoch in `member`. `began` is as `chain_began` returns it.
column day_column(const char* heading, const char* member, std::int64_t began);
/// The columns of an address with its funds. `is_default` is the pattern of the last one.
std::vector<column> wallet_columns(const char* is_default);
/// The chain's first epoch, seconds since 1970. 0 when the node does not say: then epochs are shown as numbers.
std::int64_t chain_began(context& c);
/// The members of an object, one line each, nested ones indented; sizes and amounts as the lists have them, times as
/// dates, epochs too where it is known when (in seconds since 1970) the chain began. members.cpp.
void show_members(context& c, const json::value& v, std::int64_t genesis = 0, const std::string& indent = {});

// The commands, one file each group.
std::vector<command> process_commands();
std::vector<command> add_commands();
std::vector<command> content_commands();
std::vector<command> dag_commands();
std::vector<command> bucket_commands();
std::vector<command> place_commands();
std::vector<command> wallet_commands();
std::vector<command> local_pin_commands();
std::vector<command> token_commands();
std::vector<command> user_commands();
std::vector<command> ffs_commands();
std::vector<command> watch_commands();
std::vector<command> devnet_commands();
std::vector<command> demo_commands();
std::vector<command> doctor_commands();
std::vector<command> reference_commands();
std::vector<command> operation_commands();
std::vector<command> shell_commands();

} // namespace weir::cli
