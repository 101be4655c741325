#pragma once
// The XML of lifecycle rules. https://docs.aws.amazon.com/AmazonS3/latest/API/API_LifecycleRule.html
#include "messages/types/entry_versions.hpp"
#include "node/api/s3/errors.hpp"
#include "node/api/s3/xml_writer.hpp"

namespace pugi {
class xml_node;
}

namespace weir::api::s3 {

struct lifecycle_configuration {
  std::vector<lifecycle_rule> rules;
  bool plain_prefixes = false; ///< the older form, in which a rule has a Prefix instead of a Filter
};

/// `root` is the element LifecycleConfiguration. An unknown element is an error, because a rule that ignored a part of
/// its filter would delete too much. The collections service checks the meaning of the rules.
result<lifecycle_configuration> parse_lifecycle(const pugi::xml_node& root, refusal& refuse_as);
xml_writer write_lifecycle(const lifecycle_configuration& configuration);

} // namespace weir::api::s3
