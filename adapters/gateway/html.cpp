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

std::string page_header(std::string_view title, std::string_view url_path) {
  std::string out = "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                    "<meta name=\"viewport\" content=\"width=device-width\"><title>"
                    + escape_html(url_path)
                    + "</title><style>:root{color-scheme:light dark}body{font:15px/1.5 system-ui,sans-serif;margin:2em}"
                      "h1{font-size:1.1em}h1,td,pre{overflow-wrap:anywhere}pre{white-space:pre-wrap}"
                      "td,th{padding:.1em 2em .1em 0;text-align:left}.ipfs-hash{font-family:monospace}"
                      "</style></head><body>\n<h1>";
  auto href = "/" + http::percent_encode(ipld::take_name(url_path));
  out.append(title).append(" ").append(href);
  for (auto name = ipld::take_name(url_path); !name.empty(); name = ipld::take_name(url_path)) {
    href.append("/").append(http::percent_encode(name));
    out.append("/").append(anchor(href, name));
  }
  return out + "</h1>\n";
}

} // namespace

std::string listing_header(std::string_view url_path) {
  auto out = page_header("Index of", url_path) + "<p>Download as " + anchor("?format=tar", "tar") + " or "
             + anchor("?format=car", "CAR") + "</p>\n<table>\n<tr><th>Name</th><th>CID</th><th>DAG bytes</th></tr>\n";
  if (std::ranges::count(url_path, '/') > 3)
    out += "<tr><td>" + anchor(http::percent_encode(url_path, true) + "..", "..") + "</td><td></td><td></td></tr>\n";
  return out;
}

std::string listing_row(std::string_view url_path, const unixfs::directory_link& entry) {
  const auto name = http::percent_encode(entry.name);
  const auto id = entry.id.text();
  return "<tr><td>" + anchor(http::percent_encode(url_path, true) + name, entry.name)
         + R"(</td><td><a class="ipfs-hash" translate="no" href="/ipfs/)" + id + "?filename=" + name + "\">" + id
         + "</a></td><td>" + std::to_string(entry.dag_size) + "</td></tr>\n";
}

std::string_view listing_footer() {
  return "</table>\n</body></html>\n";
}

std::string block_preview(std::string_view url_path, const cid& id, bytes_view block) {
  constexpr std::size_t max_text = 256 << 10, max_links = 1000;
  auto out = page_header("Block", url_path) + "<p>Download as " + anchor("?format=raw", "a block") + " or "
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
      out += "<li>" + anchor("/ipfs/" + link.text(), link.text()) + "</li>\n";
  });
  return out + "</ul>\n</body></html>\n";
}

} // namespace weir::gateway
