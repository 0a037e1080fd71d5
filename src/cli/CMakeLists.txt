find_package(Git QUIET)

# The commit that `hearsay --version` names, looked up at every build.
set(HEARSAY_COMMIT_HEADER ${CMAKE_CURRENT_BINARY_DIR}/generated/commit.hpp)
add_custom_target(hearsay_commit
  COMMAND ${CMAKE_COMMAND} -DGIT=${GIT_EXECUTABLE} -DSOURCE=${PROJECT_SOURCE_DIR} -DHEADER=${HEARSAY_COMMIT_HEADER}
          -P ${PROJECT_SOURCE_DIR}/cmake/commit.cmake
  BYPRODUCTS ${HEARSAY_COMMIT_HEADER})

add_executable(hearsay ${HEARSAY_HOT_OBJECTS} main.cpp)
add_dependencies(hearsay hearsay_commit)
target_include_directories(hearsay PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
target_compile_definitions(hearsay PRIVATE HEARSAY_VERSION="${PROJECT_VERSION}")
target_link_libraries(hearsay PRIVATE hearsay_cli)
install(TARGETS hearsay RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
