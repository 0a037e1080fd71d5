find_package(Git QUIET)

# The commit that `hearsay --version` names, looked up at every build.
set(HEARSAY_COMMIT_HEADER ${CMAKE_CURRENT_BINARY_DIR}/generated/commit.hpp)
add_custom_target(hearsay_commit
  COMMAND ${CMAKE_COMMAND} -DGIT=${GIT_EXECUTABLE} -DSOURCE=${PROJECT_SOURCE_DIR} -DHEADER=${HEARSAY_COMMIT_HEADER}
          -P ${PROJECT_SOURCE_DIR}/cmake/commit.cmake
  BYPRODUCTS ${HEARSAY_COMMIT_HEADER})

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
file(CONFIGURE OUTPUT ${shipped} @ONLY CONTENT [[#include "cli/input/known_servers.hpp"

std::string_view hearsay::cli::shipped_file(std::string_view name) {
@cases@  return {};
}
]])
get_target_property(cli_library hearsay_cli NAME)
target_sources(${cli_library} PRIVATE ${shipped})
set_source_files_properties(${shipped} TARGET_DIRECTORY ${cli_library} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_executable(hearsay ${HEARSAY_HOT_OBJECTS} main.cpp)
add_dependencies(hearsay hearsay_commit)
target_include_directories(hearsay PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
target_compile_definitions(hearsay PRIVATE HEARSAY_VERSION="${PROJECT_VERSION}")
target_link_libraries(hearsay PRIVATE hearsay_cli)
install(TARGETS hearsay RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
