# The descriptions of known servers and their scripts are compiled into the program, so that `hearsay try serf` works anywhere.
file(GLOB_RECURSE descriptions CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/servers/*)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${descriptions})
set(cases "")
foreach(path IN LISTS descriptions)
  file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/scenarios/servers ${path})
  file(READ ${path} text)
  string(APPEND cases "  if (name == \"${name}\") return R\"TOML(${text})TOML\";\n")
endforeach()
set(shipped ${CMAKE_CURRENT_BINARY_DIR}/generated/shipped.cpp)
file(CONFIGURE OUTPUT ${shipped} @ONLY CONTENT [[#include "discovery/shipped.hpp"

std::string_view hearsay::discovery::shipped_file(std::string_view name) {
@cases@  return {};
}
]])
get_target_property(library hearsay_discovery NAME)
target_sources(${library} PRIVATE ${shipped})
set_source_files_properties(${shipped} TARGET_DIRECTORY ${library} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
