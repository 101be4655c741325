#include "node/cli/filecoin/placement.hpp"

#include "actors/model/pieces/options.hpp"
#include "messages/types/token_amount.hpp"
#include "messages/types/units.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/support/resolved_name.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/datasets/chunk_size.hpp"

#include <cmath>
#include <filesystem>
#include <map>

namespace weir::cli {

namespace {

query size_query(const json::value& size, std::uint64_t files) {
  return {{"size", size.string()}, {"files", std::to_string(std::max<std::uint64_t>(files, 1))}};
}

/// Sorts files into classes of an eighth of an octave. A segment is padded to a power of two, so no class spans one.
class file_size_classes {
public:
  void add(std::uint64_t size) {
    constexpr double car_overhead = 128;
    const auto padded = (static_cast<double>(size) + car_overhead) * 128 / 127;
    auto& [bytes, count] = classes_[static_cast<int>(std::log2(padded) * 8)];
    bytes += size;
    ++count;
  }

  query as_query() const {
    std::uint64_t size = 0, files = 0;
    std::string pairs;
    for (const auto& [number, sums] : classes_) {
      size += sums.first;
      files += sums.second;
      pairs.append(pairs.empty() ? "" : ",").append(std::to_string(sums.first / sums.second));
      pairs.append(":").append(std::to_string(sums.second));
    }
    query made{{"size", std::to_string(size)}, {"files", std::to_string(std::max<std::uint64_t>(files, 1))}};
    if (classes_.size() > 1)
      made.emplace_back("fileSizes", pairs);
    return made;
  }

private:
  std::map<int, std::pair<std::uint64_t, std::uint64_t>> classes_; ///< bytes and files
};

/// Counts the CARs that `weir prep start` makes of a folder with its default sizes. They are far from full, so a data
/// set costs more than the same files in buckets.
class default_car_count {
public:
  static std::uint64_t deal_size() { return piece_options{}.max_piece; }

  void add(std::uint64_t size) {
    const auto min_size = datasets::default_min_size(deal_size()), max_size = datasets::default_max_size(deal_size());
    open_ += size;
    closed_ += open_ / max_size;
    open_ %= max_size;
    if (open_ >= min_size) {
      ++closed_;
      open_ = 0;
    }
  }

  /// 0 if the files do not fill one CAR.
  std::uint64_t cars() const { return closed_ == 0 || open_ == 0 ? closed_ : closed_ + 1; }

private:
  std::uint64_t closed_ = 0, open_ = 0;
};

/// Market deals are paid by the padded size, so the cost follows from that of the estimate.
void print_dataset_cost(context& c, const json::value& e, std::uint64_t cars) {
  const auto cost = token_amount::parse(e["cost"].string());
  const auto padded_size = e["paddedSize"].u64().value_or(0);
  if (cars == 0 || padded_size == 0 || !cost || cost->zero() || e.has("warm"))
    return;
  const auto scaled = (*cost * token_amount{cars * default_car_count::deal_size()}).divided_by(padded_size);
  c.line("As a data set with the defaults of `weir prep start`, it takes about " + std::to_string(cars) + " pieces of "
         + size_text(default_car_count::deal_size()) + " and its index, and those pieces cost " + scaled.fil()
         + ". A larger --min-size lowers that.");
}

result<query> stored_subject(context& c) {
  WEIR_TRY(const auto name, resolve_name(c, c.argument(0), {.whole_name = true, .summary = true}));
  const auto& summary = name.answer["summary"];
  if (name.kind == "dataset" && name.path.empty())
    return query{{"dataset", name.id}};
  if (name.kind == "collection")
    return size_query(summary["size"], summary["files"].u64().value_or(1));
  if (name.path.empty() && (name.kind == "content" || name.kind == "cid"))
    return query{{"cid", name.cid}};
  const bool is_dataset = name.kind == "dataset";
  WEIR_TRY(const auto part,
           c.node().get(name.route() + (is_dataset ? "/entry" : "/dag") + query_text({{"path", name.path}})));
  return size_query(part[is_dataset ? "size" : "dagSize"], 1);
}

/// A path that exists takes precedence over stored data of the same name.
result<query> estimate_subject(context& c, default_car_count& as_dataset) {
  const auto& g = c.given();
  if (g.arguments.size() + (g.has("size") ? 1 : 0) + (g.has("bucket") ? 1 : 0) != 1)
    return fail(errc::usage, "Give exactly one of a path, a name, --size and --bucket.");
  if (g.has("size"))
    return query{};
  if (g.has("bucket")) {
    WEIR_TRY(auto id, find_open_bucket(c, g.get("bucket")));
    return query{{"bucket", id}};
  }
  std::error_code unreadable;
  if (!std::filesystem::exists(c.argument(0), unreadable))
    return stored_subject(c);
  file_size_classes classes;
  WEIR_CHECK(walk_tree(c.argument(0), [&classes, &as_dataset](const found_file& f) {
    as_dataset.add(f.size);
    classes.add(f.size);
    return status{};
  }));
  return classes.as_query();
}

result<int> run_estimate(context& c, const api_request& request) {
  default_car_count as_dataset;
  WEIR_TRY(auto subject, estimate_subject(c, as_dataset));
  auto complete = request;
  complete.parameters.insert(complete.parameters.end(), subject.begin(), subject.end());
  const auto print = [cars = as_dataset.cars()](context& out, const json::value& e) {
    print_estimate(out, e);
    print_dataset_cost(out, e, cars);
  };
  return with_printer(print)(c, complete);
}

} // namespace

std::string duration_of(const json::value& estimate) {
  return epochs_text(estimate["duration"].i64().value_or(0));
}

std::string cheaper_storage_text(const json::value& estimate) {
  const auto& other = estimate["cheaper"];
  const bool is_warm = other["storage"].text == "warm";
  const auto price = is_warm ? usdfc_of(other["rent"]) + " a month and " + usdfc_of(other["fees"]) + " once"
                             : fil_of(other["cost"]) + " for " + duration_of(estimate);
  return fill("`--storage {storage}` is cheaper while one FIL costs ", other) + (is_warm ? "more than " : "less than ")
         + usdfc_of(other["breakEvenFilPrice"]) + ": " + price
         + fill(", with {copies} copies and {uploadBytes:size} of upload.", other);
}

void print_estimate(context& c, const json::value& e) {
  const auto has_kind = [&e](const char* kind) {
    return std::ranges::any_of(e["terms"].items, [kind](const json::value& each) { return each["kind"].text == kind; });
  };
  const bool has_market_cost = has_kind("market");
  c.line(fill("data      {size:size}", e));
  if (has_kind("vault"))
    c.line(fill("vaults    {copies}", e));
  else
    for (const char* pattern :
         {"pieces    {pieces}, {paddedSize:size} in all", "padding   {padding:size} ({paddingPercent} %)",
          "copies    {copies}", "upload    {uploadBytes:size}"})
      c.line(fill(pattern, e));
  for (const auto& terms : e["terms"].items)
    c.line(fill(terms["period"].text == "month"  ? "rent      {priceText}"
                : terms["period"].text == "term" ? "cost      {priceText}, without gas"
                                                 : "cost      {priceText}",
                terms));
  if (e["warm"].has("locked") && e["warm"]["locked"].text != "0") {
    c.line("fees      up to " + usdfc_of(e["warm"]["fees"]) + ", once");
    c.line("locked    " + usdfc_of(e["warm"]["locked"]) + " of the deposit");
  }
  for (const auto& p : e["providers"].items)
    c.line(fill(has_market_cost ? "  {id}  {cost:fil}" : "  {id}", p));
  if (e["warm"].has("budgetLeft"))
    c.line("budget    " + usdfc_of(e["warm"]["budgetLeft"]) + " a month left");
  if (e.has("budget") && has_market_cost)
    c.line(fill("budget    {remaining:fil} of {limit:fil} left", e["budget"]));
  if (e.has("warm") && c.node().get("/data-reduction").value_or({})["enabled"].boolean())
    c.line("The upload and the rent are upper bounds: data reduction can make encrypted pieces smaller.");
  if (e["needsApproval"].boolean())
    c.line("A piece would be over 90 % padding and wait for `weir piece approve`. Add more data, or --allow-padding.");
  if (e.has("cheaper"))
    c.line(cheaper_storage_text(e));
  if (e.has("problem")) {
    c.line(e["problem"]["message"].text);
    c.line("The cost leaves out the copies without a provider.");
  }
}

command estimate_command() {
  return api_command("estimate [PATH|NAME]", "estimate files cid fileSizes dataset -", "photos --copies 3",
                     run_estimate,
                     {{"bucket", "BUCKET", "estimate what closing this bucket would cost", false, {}, not_sent},
                      providers_option,
                      exclude_providers_option,
                      storage_option,
                      encrypt_option,
                      no_encrypt_option})
      .with_summary("Estimate the cost, padding and upload volume at the current asks, for a local path or for stored "
                    "data that is named as for `weir get`. Stores nothing.");
}

} // namespace weir::cli
