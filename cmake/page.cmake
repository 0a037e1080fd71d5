cmake_minimum_required(VERSION 4.4)
# Writes OUTPUT, a C++ source with the page in SOURCE. Its modules become one script: in the order that page.html
# names, without their imports and exports.
file(READ ${SOURCE}/page.html page)
file(READ ${SOURCE}/page.css style)
string(REGEX MATCH "<!-- modules: ([^>]*) -->\n" comment "${page}")
string(REPLACE " " ";" modules "${CMAKE_MATCH_1}")
string(REPLACE "${comment}" "" page "${page}")
set(script "")
foreach(module IN LISTS modules)
  file(READ ${SOURCE}/${module} text)
  string(REGEX REPLACE "(^|\n)import [^\n]*" "\\1" text "${text}")
  string(REGEX REPLACE "(^|\n)export " "\\1" text "${text}")
  string(APPEND script "std::string_view(R\"PAGE(${text})PAGE\"),\n")
endforeach()
file(WRITE ${OUTPUT} "#include \"report/page/assets.hpp\"

namespace hearsay::page {

const std::string_view kPage = R\"PAGE(${page})PAGE\";
const std::string_view kStyle = R\"PAGE(${style})PAGE\";

std::string script() {
  std::string all;
  for (const std::string_view module : {${script}})
    all += module;
  return all;
}

}  // namespace hearsay::page
")
