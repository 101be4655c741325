#pragma once
// The request for an estimate of what storing would cost, and its response.
#include "actors/accounts/users/budgets.hpp"
#include "actors/filecoin/deals/maker/estimate.hpp"
#include "actors/model/verdict/copy_description.hpp"
#include "node/operations/contents/uploads.hpp"

namespace weir::api::estimate_ops {

struct provider_cost : cost_estimate::share {
  address id;
  void describe(schema::builder& f) {
    f("id", id);
    f("price", price);
    f("cost", cost);
  }
};

struct warm_estimate {
  token_amount rent, available;
  std::optional<token_amount> budget_left;
  token_amount fees{}, locked{};
  void describe(schema::builder& f) {
    f.named("WarmEstimate");
    f("rent", rent,
      "In attoUSDFC per month, with the monthly fees of new data sets. With data reduction, an upper bound.");
    f("available", available, "The node's deposited funds that are not locked. Only the operator sees them.");
    f("budgetLeft", budget_left, "Per month, of the node's or the caller's rent budget, whichever has less left.");
    f("fees", fees, "Paid once, for adding the pieces and creating data sets.");
    f("locked", locked, "The rent of the lock-up period and the reserves of new data sets. Reserves pay the fees.");
  }
};

struct cheaper_storage {
  storage_choice storage = storage_choice::inherit;
  std::uint32_t copies = 0;
  std::uint64_t upload_bytes = 0;
  token_amount cost, rent, fees, break_even_fil_price;
  void describe(schema::builder& f) {
    f.named("CheaperStorage");
    f("storage", storage);
    f("copies", copies);
    f("uploadBytes", upload_bytes);
    f("cost", cost, "Of market deals, in attoFIL, without gas.");
    f("rent", rent, "Of warm copies, in attoUSDFC per month.");
    f("fees", fees, "Of warm copies, in attoUSDFC, once.");
    f("breakEvenFilPrice", break_even_fil_price,
      "The price of one FIL, in attoUSDFC, at which both kinds cost the same.");
  }
};

struct estimate_view : cost_estimate {
  std::uint64_t size = 0, padding_percent = 0;
  epoch_delta duration = 0;
  std::optional<budget_view> budget;
  std::vector<provider_cost> costs;
  std::optional<weir::problem> obstacle;
  std::optional<warm_estimate> in_warm_storage;
  std::optional<cheaper_storage> cheaper;
  std::vector<copy_terms> terms{};
  void describe(schema::builder& f) {
    f.named("Estimate");
    f("size", size);
    f("duration", duration, "Of the deals, in epochs.");
    f("budget", budget, "The node's or the caller's, whichever has less left.");
    f("copies", copies);
    f("pieces", pieces);
    f("paddedSize", padded_size);
    f("padding", padding);
    f("paddingPercent", padding_percent);
    f("uploadBytes", upload_bytes);
    f("cost", cost, "In attoFIL, without gas.");
    f("needsApproval", needs_approval);
    f("providers", costs);
    f("problem", obstacle);
    f("warm", in_warm_storage, "What the warm copies cost. `cost` and `budget` do not include them.").omit_empty();
    f("cheaper", cheaper, "The other kind of storage, if it costs less over `duration` at `filPrice`.").omit_empty();
    f("terms", terms, "For each kind of copy that it gets: the size and the price of all those copies together.")
        .since(10);
  }
};

struct estimate_request {
  using response = estimate_view;
  std::optional<std::uint64_t> size;
  std::uint64_t files = 1;
  std::optional<std::string> cid;
  std::optional<std::uint32_t> copies;
  std::string bucket, providers, excluded;
  encryption_choice encryption = encryption_choice::inherit;
  storage_choice storage = storage_choice::inherit;
  std::string file_sizes{}, dataset{}, fil_price{};
  void describe(schema::builder& f) {
    f("size", size, "Estimate for this much data.").in(schema::unit::bytes).range(0, 1LL << 50);
    f("files", files, "The number of files in that data.").range(1, 1LL << 32);
    f("cid", cid, "Estimate for the stored content with this CID.");
    f("bucket", bucket, "Estimate for closing the bucket with this id now.");
    f("copies", copies, "The number of copies.").range(1, max_content_copies);
    f("providers", providers, "Use only these providers, separated by commas.");
    f("excludeProviders", excluded, "Never use these providers, separated by commas.");
    f("encryption", encryption, "Estimate for encrypted or for plain pieces. The default follows the settings.");
    f("storage", storage, "Estimate for this kind of copies. The default follows the settings.");
    f("fileSizes", file_sizes,
      "How `size` divides into files: up to 512 pairs BYTES:COUNT, separated by commas. The default is equal files.");
    f("dataset", dataset, "Estimate for replicating the CARs of the data set with this id or name.");
    f("filPrice", fil_price, "The price of one FIL, to compare the two kinds of storage. The default is 1USDFC.");
  }
};

/// Estimates for groups of contents that are packed one after the other. No group is empty. errc::no_network.
task<estimate_view> estimate_packing(const context& c,
                                     std::shared_ptr<const std::vector<std::vector<content>>> batches);

} // namespace weir::api::estimate_ops
