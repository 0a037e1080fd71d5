cmake_minimum_required(VERSION 3.25)
project(hearsay VERSION 0.10.0 DESCRIPTION "Fault-injection chaos testing for gossip" LANGUAGES CXX)

include(cmake/compiler.cmake)
include(cmake/rooms.cmake)

# The rooms: the name, the group that it is compiled with, the rooms that it uses, and the libraries that it
# owns. tests/house checks that all includes follow these arrows.
set(json nlohmann_json::nlohmann_json)
room(base      IN core     FOLDER src/base              USES fmt::fmt PkgConfig::XXHASH)
room(scenario  IN reading  FOLDER src/scenario          USES base OWNS tomlplusplus::tomlplusplus ${RE2} ${JQ} ${FYAML} Threads::Threads)
room(protocol  IN core     FOLDER src/engine/protocol   USES base scenario)
room(wire      IN calls    FOLDER src/engine/wire       USES base protocol OWNS ${json})
room(measure   IN core     FOLDER src/measure           USES base)
room(faults    IN core     FOLDER faults                USES base scenario measure)
room(search    IN asking   FOLDER src/search            USES base scenario measure faults)
room(engine    IN core     FOLDER src/engine WITHOUT protocol wire USES base scenario measure faults protocol wire)
room(control   IN reading  FOLDER src/models/control    USES base scenario measure faults OWNS ${json})
room(columns   IN core     FOLDER src/models/columns    USES base scenario measure faults engine)
room(sim       IN core     FOLDER src/models/sim        USES engine columns)
room(theory    IN core     FOLDER src/models/theory     USES base scenario)
room(history   IN checking FOLDER src/programs/history  USES base scenario measure ${json})
room(workload  IN checking FOLDER src/programs/workload USES history)
room(checks    IN checking FOLDER src/programs/checks   USES history workload)
room(verdict   IN judging  FOLDER src/results/verdict   USES base scenario measure checks OWNS Boost::headers)
room(regression IN judging FOLDER src/results/regression USES base scenario measure faults checks verdict)
room(baseline  IN judging  FOLDER src/results/baseline  USES base scenario measure regression OWNS ${json})
room(record    IN judging  FOLDER src/results/record    USES base verdict OWNS ${json})
room(store     IN judging  FOLDER src/results/store     USES base measure record OWNS PkgConfig::SQLITE ${json})
room(report    IN writing  FOLDER src/results/report    USES base scenario measure faults checks verdict regression record OWNS ${json} pugixml::pugixml)
room(page      IN writing  FOLDER src/results/page      USES base scenario measure faults engine report OWNS ${json} ZLIB::ZLIB)
room(live      IN calls    FOLDER src/models/live       USES engine control page OWNS PkgConfig::EVENT CURL::libcurl)
room(host      IN calls    FOLDER src/programs/host     USES base OWNS Threads::Threads PkgConfig::DW ${LDNS})
room(images    IN writing  FOLDER src/programs/images   USES host scenario OWNS ${json} ${ARCHIVE} ${ZSTD} ${CRYPTO} ZLIB::ZLIB)
room(programs  IN worlds   FOLDER src/programs WITHOUT host history workload checks drafting images USES host images checks faults engine OWNS Threads::Threads ${HTTP_PARSER})
room(drafting  IN asking   FOLDER src/programs/drafting USES programs)
room(runner    IN judging  FOLDER src/runner            USES sim live programs verdict report OWNS Threads::Threads)
room(questions IN asking   FOLDER src/questions         USES runner baseline page search)
room(describing IN commands FOLDER src/describing       USES runner drafting)
room(cli       IN commands FOLDER src/cli               USES questions describing theory store CLI11::CLI11)

# The page consists of plain JavaScript modules, which are compiled into the program.
set(page ${PROJECT_BINARY_DIR}/generated/page.cpp)
file(GLOB page_files CONFIGURE_DEPENDS src/results/page/*.html src/results/page/*.css src/results/page/*.js)
add_custom_command(OUTPUT ${page} DEPENDS ${page_files} cmake/page.cmake
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR}/src/results/page -DOUTPUT=${page}
          -P ${PROJECT_SOURCE_DIR}/cmake/page.cmake)
get_target_property(page_library hearsay_page NAME)
target_sources(${page_library} PRIVATE ${page})
set_source_files_properties(${page} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # lint does not make it

add_subdirectory(src/describing)
add_subdirectory(src/cli)
add_subdirectory(tools/bench)
add_subdirectory(tools/study)

install(DIRECTORY scenarios/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/scenarios)
install(DIRECTORY examples/ DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay/examples USE_SOURCE_PERMISSIONS)

# tools/package makes the package, and the files in share.
install(DIRECTORY ${PROJECT_BINARY_DIR}/share/ DESTINATION ${CMAKE_INSTALL_DATADIR} OPTIONAL)
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "The Hearsay authors <hearsay@localhost>")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
include(CPack)
add_executable(hearsay-launcher EXCLUDE_FROM_ALL tools/packaging/launcher.cpp)
target_link_options(hearsay-launcher PRIVATE -static)

if(BUILD_TESTING)
  add_subdirectory(tests)
endif()

if(HEARSAY_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
