# cmake -DSOURCE=FOLDER -DOUTPUT=FILE -P write_commit.cmake: writes the source file that defines weir::source_commit().
# The file is rewritten only when the commit has changed, so other builds compile and link nothing.
cmake_minimum_required(VERSION 4.4)

set(commit "$Format:%H$") # git archive replaces this text: see .gitattributes
if(NOT commit MATCHES "^[0-9a-f]+$")
  # --git-dir keeps git from finding a repository above sources that have none of their own.
  set(git git --no-optional-locks -C "${SOURCE}" --git-dir=.git)
  execute_process(COMMAND ${git} rev-parse HEAD
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE RESULT_VARIABLE status ERROR_QUIET)
  execute_process(COMMAND ${git} status --porcelain --untracked-files=no OUTPUT_VARIABLE changes ERROR_QUIET)
  if(NOT status EQUAL 0)
    set(commit unknown)
  elseif(NOT changes STREQUAL "")
    string(APPEND commit -dirty)
  endif()
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
#include "node/support/source_commit.hpp"

const char* weir::source_commit() {
  return "@commit@";
}
]])
