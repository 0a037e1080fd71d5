#pragma once

// Declares the keys of [nodes.container], and of its tables `build` and `mounts`.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/container_reader.hpp"
#include "scenario/declared/key.hpp"
#include "scenario/programs_reader.hpp"

namespace hearsay::scenario {

struct ContainerKeys : KeysOfTable {
  ContainerKeys() : KeysOfTable("nodes.container") {}

  TypedKey<std::vector<std::string>> entrypoint =
      add("entrypoint", literal_words(R"(["/app/server"])"),
          {"the program and its first arguments; unless this is empty, the image's command is dropped",
           "that of the image"});
  TypedKey<std::vector<std::string>> args =
      add("args", literal_words(R"(["serve", "--port=80"])"),
          {"the further arguments, without a shell or placeholders; \"command\" in [nodes] replaces them",
           "the command of the image"});
  DeclaredKey env =
      add("env", "a table of strings, numbers and booleans, such as { LEVEL = \"debug\", WORKERS = 2 }",
          {"variables without placeholders, besides those of the image", "none"});
  TypedKey<std::vector<std::string>> unset =
      add("unset", literal_words(R"(["DEBUG"])"),
          {"the variables of the image that the container lacks", "none"});
  TypedKey<std::string> user =
      add("user", plain_text("1000:1000"), {"the user, and after a colon the group", "that of the image"});
  TypedKey<std::string> working_dir =
      add("working_dir", absolute_path("/app"), {"its working directory", "that of the image"});
  TypedKey<std::string> stop_signal =
      add("stop_signal",
          text_that("a signal, such as \"SIGINT\"",
                    [](std::string_view text) { return signal_named(text) != 0; }),
          {"the signal that asks process 1 to stop", "that of the image, or SIGTERM"});
  TypedKey<Duration> stop_grace =
      add("stop_grace", duration(0, "1m"),
          {"how long it may take to stop, unless the fault has another \"grace\" than its default", "10s"});
  TypedKey<bool> init =
      add("init", yes_or_no(),
          {"the program is not process 1, so a signal that it does not handle ends it", "false"});
  TypedKey<bool> read_only = add("read_only", yes_or_no(), {"it can change only its volumes", "false"});
  TypedKey<bool> job = add("job", yes_or_no(),
                           {"it works once and exits with 0; the cluster has formed only after that",
                            "true if it exits with 0 in a run without faults"});
  TypedKey<bool> first_run = add("first_run", yes_or_no(),
                                 {"a first run without faults finds ports, jobs, healthchecks and known "
                                  "servers; a saved scenario has all that already",
                                  "true"});
  TypedKey<std::uint32_t> address = add("address", fixed_address(), {"its fixed address", "none"});
  DeclaredKey depends_on =
      add("depends_on", R"(a table of "started", "healthy" or "completed", such as { seed = "healthy" })",
          {"the groups for which its first start waits", "none"});
  DeclaredKey mounts = add_table("mounts", "nodes.container.mounts");
  DeclaredKey build = add_table("build", "nodes.container.build");
  TypedKey<std::string> recognized = add(
      "recognized", plain_text("serf"),
      {R"(the known server that the first run has found; a pass then needs "members" or "read")", "none"});
  TypedKey<std::string> cluster = add("cluster", plain_text("shop"),
                                      {"services that are no members, and have the same text here, form a "
                                       "further cluster that gets faults, too",
                                       "their program, if they talk to each other beside a known server"});
};

struct BuildKeys : KeysOfTable {
  BuildKeys() : KeysOfTable("nodes.container.build") {}

  TypedKey<std::string> context =
      add("context", plain_text("."), {"the folder or URL from which Docker or Podman builds the image", ""});
  TypedKey<std::string> dockerfile = add("dockerfile", plain_text("test.Dockerfile"),
                                         {"the Dockerfile; its path begins at the context", "Dockerfile"});
  TypedKey<std::string> text =
      add("text", literal_text(), {"the text of the Dockerfile, in the place of a file", "none"});
  TypedKey<std::vector<std::string>> args =
      add("args", literal_words(R"(["--target=test"])"), {"further options of `docker build`", "none"});
  DeclaredKey bases = add("bases", "a list of tables with the keys of \"build\"",
                          {"the images that are built before this one, in this order", "none"});
  TypedKey<std::string> name =
      add("name", plain_text("base:1"), {"the name of an image in \"bases\"", "none"});
};

struct MountKeys : KeysOfTable {
  MountKeys() : KeysOfTable("nodes.container.mounts", true) {}

  TypedKey<std::string> at = add(
      "path", path_in_image(), {"where the node has this volume; it begins with the files of the image", ""});
  TypedKey<std::string> from =
      add("from", plain_text("conf/node.conf"), {"it begins as a copy of this real file or folder", "none"});
  TypedKey<std::string> text = add("text", literal_text(), {"it is a file with this text", "none"});
  TypedKey<std::string> shared =
      add("shared", plain_text("data"),
          {"all mounts with this name show the same folder, which a power loss does not affect", "none"});
  TypedKey<bool> empty = add("empty", yes_or_no(), {"it begins without the files of the image", "false"});
  TypedKey<bool> temporary = add("temporary", yes_or_no(), {"it is empty at each start", "false"});
  TypedKey<bool> read_only = add("read_only", yes_or_no(), {"the container cannot change it", "false"});
  TypedKey<bool> secret =
      add("secret", yes_or_no(), {"summaries mask the text of this file", "true below /run/secrets"});
};

}  // namespace hearsay::scenario
