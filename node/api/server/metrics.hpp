#pragma once
#include "node/operations/core/services.hpp"

namespace weir::api {

struct cluster_condition;
struct network_metrics;

/// The current values in Prometheus' text format. HTTP thread only.
std::string metrics_text(const services& node, const cluster_condition& cluster, const network_metrics& network);
/// The same families as a Markdown page. Needs no running node.
std::string metrics_reference();

} // namespace weir::api
