# shellcheck shell=bash
# The libraries that come with the compiler. Debian's own are too old for the program, so the packages carry them.

is_gcc_runtime() { [[ ${1##*/} == lib@(stdc++|gomp|atomic).so* ]]; } # LIBRARY

add_gcc_licence() { # FOLDER
  # All releases of GCC have this licence, and Debian's text has the GCC Runtime Library Exception.
  install -D -m 644 /usr/share/doc/libstdc++6/copyright "$1/gcc.txt"
}
