// bin/hearsay of the archive. It is static, and starts the real program with the loader and the libraries
// that the archive carries. It sets no variable, so nodes inherit nothing of that.

#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

int main(int count, char** words) {
  constexpr int kCannotRun = 69;
  std::error_code error;
  const std::filesystem::path top =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path().parent_path();
  if (error) {
    std::fputs("cannot run here: Hearsay needs /proc\n", stderr);
    return kCannotRun;
  }
  const std::string loader = top / "loader/hearsay";
  const std::string program = top / "lib/hearsay";
  // The loader would split any other path at ":" and ";".
  std::vector<const char*> all = {loader.c_str(), "--inhibit-cache", "--library-path",
                                  "$ORIGIN",      "--argv0",         count > 0 ? words[0] : "hearsay",
                                  program.c_str()};
  for (int i = 1; i < count; ++i) all.push_back(words[i]);
  all.push_back(nullptr);
  execv(loader.c_str(), const_cast<char* const*>(all.data()));
  std::perror(
      ("cannot run here: unpack the whole archive, and link to bin/hearsay instead of copying it: " + loader)
          .c_str());
  return kCannotRun;
}
