#include "adapters/gateway/html.hpp"

#include "adapters/http/url.hpp"
#include "storage/ipld/dag_json.hpp"
#include "storage/ipld/node_value.hpp"
#include "storage/ipld/path.hpp"

#include <algorithm>

namespace weir::gateway {

namespace {

std::string escape_html(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '&' || c == '<' || c == '>' || c == '"' || c == '\'')
      out.append("&#").append(std::to_string(int{c})).append(";");
    else if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f)
      out += "&#xfffd;";
    else
      out += c;
  }
  return out;
}

/// `href` is percent-encoded already, which leaves nothing in it to escape.
std::string anchor(const std::string& href, std::string_view text) {
  return "<a href=\"" + href + "\">" + escape_html(text) + "</a>";
}

std::string page_header(std::string_view title, const request& r) {
  const auto path = content_path_of(r);
  std::string out = "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                    "<meta name=\"viewport\" content=\"width=device-width\"><title>"
                    + escape_html(path)
                    + "</title><style>:root{color-scheme:light dark}body{font:15px/1.5 system-ui,sans-serif;margin:2em}"
                      "h1{font-size:1.1em}h1,td,pre{overflow-wrap:anywhere}pre{white-space:pre-wrap}"
                      "td,th{padding:.1em 2em .1em 0;text-align:left}.ipfs-hash{font-family:monospace}"
                      "</style></head><body>\n<h1>";
  std::string_view rest = path;
  auto href = "/" + http::percent_encode(ipld::take_name(rest));
  out.append(title).append(" ").append(href);
  if (!r.website.parent.empty()) {
    href.insert(0, "//" + r.website.parent);
  } else if (!r.website.empty()) {
    href = "//" + http::percent_encode(ipld::take_name(rest));
    out.append("/").append(anchor(href + "/", r.website.root));
  }
  for (auto name = ipld::take_name(rest); !name.empty(); name = ipld::take_name(rest)) {
    href.append("/").append(http::percent_encode(name));
    out.append("/").append(anchor(href, name));
  }
  return out + "</h1>\n";
}

/// A DNSLink website has no /ipfs of its own, so its CIDs lead to the IPFS project's CID inspector.
std::string cid_anchor(const request& r, const std::string& id, const std::string& query) {
  const auto& parent = r.website.parent;
  const auto target = r.website.empty() || !parent.empty()
                          ? (parent.empty() ? "" : "//" + parent) + "/ipfs/" + id + query
                          : "https://cid.ipfs.tech/#" + id + R"(" target="_blank" rel="noreferrer noopener)";
  return R"(<a class="ipfs-hash" translate="no" href=")" + target + "\">" + id + "</a>";
}

} // namespace

std::string listing_header(const request& r) {
  auto out = page_header("Index of", r) + "<p>Download as " + anchor("?format=tar", "tar") + " or "
             + anchor("?format=car", "CAR") + "</p>\n<table>\n<tr><th>Name</th><th>CID</th><th>DAG bytes</th></tr>\n";
  if (std::ranges::count(r.url_path, '/') > (r.website.empty() ? 3 : 1))
    out += "<tr><td>" + anchor(http::percent_encode(r.url_path, true) + "..", "..") + "</td><td></td><td></td></tr>\n";
  return out;
}

/// The `filename` of the CID's link is encoded twice, as Kubo does and the conformance suite requires.
std::string listing_row(const request& r, const unixfs::directory_link& entry) {
  const auto name = http::percent_encode(entry.name);
  return "<tr><td>" + anchor(http::percent_encode(r.url_path, true) + name, entry.name) + "</td><td>"
         + cid_anchor(r, entry.id.text(), "?filename=" + http::percent_encode(name)) + "</td><td>"
         + std::to_string(entry.dag_size) + "</td></tr>\n";
}

std::string_view listing_footer() {
  return "</table>\n</body></html>\n";
}

std::string block_preview(const request& r, const cid& id, bytes_view block) {
  constexpr std::size_t max_text = 256 << 10, max_links = 1000;
  auto out = page_header("Block", r) + "<p>Download as " + anchor("?format=raw", "a block") + " or "
             + anchor("?format=car", "CAR") + "</p>\n";
  const auto value = ipld::decode_node(id, block);
  const auto text = value ? ipld::display_dag_json(*value) : result<std::string>{value.error()};
  if (!text)
    return out + "<p>The block cannot be shown: " + escape_html(text.error().message) + "</p>\n</body></html>\n";
  out +=
      "<pre>" + escape_html(text->substr(0, max_text)) + (text->size() > max_text ? "&hellip;" : "") + "</pre>\n<ul>\n";
  std::size_t links = 0;
  ipld::for_each_link(*value, [&](const cid& link) {
    if (++links <= max_links)
      out += "<li>" + cid_anchor(r, link.text(), {}) + "</li>\n";
  });
  return out + "</ul>\n</body></html>\n";
}

} // namespace weir::gateway
