#include "report/plain_page.hpp"

#include <fmt/format.h>

#include <cctype>
#include <filesystem>

#include "report/xml_text.hpp"

namespace hearsay::report {

std::string_view head_of_plain_page() {
  return R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
  :root { color-scheme: light dark; --ground: #f7f8fa; --text: #151922; --quiet: #59616f; --grid: #dce0e7; --line: #2c40b8; --fails: #b3261e; --warns: #855400; }
  @media (prefers-color-scheme: dark) {
    :root { --ground: #0e1117; --text: #e8ebf1; --quiet: #9aa4b4; --grid: #272e3a; --line: #93a3ff; --fails: #ff8a80; --warns: #f0b84a; }
  }
  body { max-width: 64rem; margin: 2rem auto; padding: 0 1rem; background: var(--ground); color: var(--text); font: 16px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
  h1 { margin-bottom: 0; line-height: 1.2; } h2 { margin: 2rem 0 .5rem; } a { color: var(--line); }
  table { width: 100%; border-collapse: collapse; } caption { font-weight: 650; text-align: left; }
  th, td { padding: .3rem .8rem .3rem 0; border-bottom: 1px solid var(--grid); text-align: left; vertical-align: top; }
  th, small, .quiet { color: var(--quiet); font-weight: 400; } small { display: block; font-size: .9em; }
  th, .word { white-space: nowrap; } .number { text-align: right; white-space: nowrap; }
  .fails { color: var(--fails); fill: var(--fails); font-weight: 650; } .warns, .known { color: var(--warns); fill: var(--warns); }
  .notes { margin: .3rem 0; padding: 0; list-style: none; } td .notes { font-size: .9em; }
  .tested { display: grid; grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr)); gap: 2rem; align-items: start; }
  svg text { fill: var(--quiet); font-size: 15px; } svg path { fill: none; stroke: var(--grid); } svg .curve { stroke: var(--line); stroke-width: 2.5; }
  @media (max-width: 40rem) {
    h1 { font-size: 1.5rem; } th { white-space: normal; overflow-wrap: normal; }
    table:has(.word) tr { display: flex; flex-wrap: wrap; align-items: end; border-bottom: 1px solid var(--grid); }
    table:has(.word) :is(th, td) { border: 0; } table:has(.word) td:not(.word, .number) { order: 1; flex: 1 0 100%; padding: 0 0 .5rem; }
    table:has(.word) .number { width: 5.5rem; padding-right: 0; white-space: normal; } table:has(.word) :nth-child(1 of .number) { margin-left: auto; }
    .discoveries { overflow: visible; } .discoveries text { font-size: 32px; } .discoveries circle { r: 12px; }
  }
</style>
)";
}

std::string link_to(const std::string& directory, const char* file, const std::string& page) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (!fs::exists(fs::path(directory) / file, error)) return "";
  std::string address = "./";
  for (const char letter :
       fs::relative(fs::path(directory) / file, fs::absolute(page, error).parent_path(), error).string())
    address += std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '/' || letter == '.' ||
                       letter == '-'
                   ? std::string(1, letter)
                   : fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  return fmt::format(" <a href=\"{}\">{}</a>", address, markup(file));
}

}  // namespace hearsay::report
