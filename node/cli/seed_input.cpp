#include "node/cli/seed_input.hpp"

#include "node/cli/interrupt.hpp"
#include "node/cli/secret_input.hpp"

#include <cctype>
#include <iostream>

#include <poll.h>
#include <termios.h>
#include <unistd.h>

namespace weir::cli {

namespace {

constexpr std::size_t max_typed_seed_size = 16 << 10;
/// A paste can arrive in several packets. It is over after this many milliseconds without input.
constexpr int paste_gap_ms = 400;

bool has_more_input() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  return ::poll(&input, 1, paste_gap_ms) > 0;
}

/// The first 12 of 24 words can be a valid phrase by chance, so a shorter one needs an empty line.
bool is_whole_phrase(std::string_view text) {
  constexpr std::size_t longest_phrase = 24;
  const auto is_letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  std::size_t words = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    words += is_letter(text[i]) && (i == 0 || !is_letter(text[i - 1])) ? 1 : 0;
  return text == "\n" || text.ends_with("\n\n") || (text.ends_with('\n') && words >= longest_phrase);
}

/// Edits the line as the terminal would. In its line mode, the last line of a paste is invisible until Enter.
void apply_typed_key(std::string& text, cc_t key, const termios& keys) {
  const auto line_start = text.rfind('\n') + 1;
  if (key == keys.c_cc[VKILL])
    text.erase(line_start);
  else if (key == keys.c_cc[VWERASE])
    text.erase(std::max(line_start, text.find_last_of(' ', text.find_last_not_of(' ')) + 1));
  else if (key == keys.c_cc[VERASE] || key == '\b')
    text.erase(text.size() - (text.size() > line_start ? 1 : 0));
  else if (text.size() < max_typed_seed_size)
    text.push_back(key == '\r' ? '\n' : static_cast<char>(key));
}

} // namespace

result<std::string> read_seed_words() {
  termios before{};
  if (::tcgetattr(STDIN_FILENO, &before) != 0)
    return read_secret_text("-", "seed phrase");
  const auto restore = [before] { ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before); };
  const when_interrupted restore_on_signal{restore};
  auto silent = before;
  silent.c_lflag &= ~tcflag_t{ECHO | ICANON};
  silent.c_cc[VMIN] = 1;
  silent.c_cc[VTIME] = 0;
  if (::tcsetattr(STDIN_FILENO, TCSANOW, &silent) != 0)
    return fail(errc::io, "The terminal would show the seed phrase. Read it from a file instead.");
  std::cerr << "Enter the seed phrase (an empty line ends fewer than 24 words): " << std::flush;
  std::string text;
  text.reserve(max_typed_seed_size);
  for (cc_t key = 0; ::read(STDIN_FILENO, &key, 1) == 1 && key != before.c_cc[VEOF];) {
    apply_typed_key(text, key, before);
    if ((text.size() == max_typed_seed_size || (text.ends_with('\n') && is_whole_phrase(text))) && !has_more_input())
      break;
  }
  restore();
  std::cerr << '\n';
  return text;
}

} // namespace weir::cli
