#include "scenario/compose/compose.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "scenario/compose/build.hpp"
#include "scenario/compose/mounts.hpp"
#include "scenario/compose/networks.hpp"
#include "scenario/compose/service.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/programs.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario::compose {
namespace {

/// A service that runs. Its replicas are the `count` nodes from `first` on.
struct Service {
  const Yaml* yaml;
  NodeId first;
  NodeId count;
  std::vector<ServiceMount> mounts;
};

NodeId replicas_of(const Yaml& service) {
  const Yaml& written = service["deploy"]["replicas"] ? service["deploy"]["replicas"] : service["scale"];
  const std::optional<NodeId> count = written ? parse_number<NodeId>(written.text) : 1;
  if (!count || *count > kMaxProcesses)
    fail(written.where, fmt::format("{} must be a number from 0 to {}", quote(written.key), kMaxProcesses));
  return *count;
}

const Yaml& fixed_address_of(const Yaml& service) {
  const std::vector<Yaml>& networks = service["networks"].items;
  const auto found =
      std::ranges::find_if(networks, [](const Yaml& each) { return bool(each["ipv4_address"]); });
  return (found == networks.end() ? service : *found)["ipv4_address"];
}

class Translation {
 public:
  Translation(const Project& project, const Table& changes) : project_(project), changes_(changes) {}

  ComposeResult translate() {
    const Location& where = project_["services"].where;
    if (const Yaml& include = project_["include"])
      fail(include.where,
           "Hearsay cannot follow \"include\"; `docker compose config` writes a file without it");
    check_changes();
    for (const Yaml& service : project_["services"].items) add(service);
    if (services_.empty()) fail(where, "no service is left to run");
    for (const Service& service : services_) add_names_of(service);
    add_names_with_networks();
    Array groups;
    for (const Service& service : services_) groups.push_back({service.yaml->where, group_for(service)});
    std::vector<const Yaml*> written(services_.size());
    std::ranges::transform(services_, written.begin(), &Service::yaml);
    check_shared_networks(written, project_);
    Table nodes;
    nodes.set("group", std::move(groups), where)
        .set("names", names(), where)
        .set("member", false, where)
        .set("subnet", subnet_of(written, nodes_, project_, ignored_), where)
        .set_text("start_within", "5m", where);
    Table tree;
    tree.set("cluster", Table().set("nodes", std::int64_t{nodes_}, where), where).set("nodes", nodes, where);
    declare_secrets(tree, project_.outer());
    conceal_secrets(tree);
    return {tree, notes()};
  }

 private:
  void check_changes() const {
    const std::vector<std::string_view> known = names_of(project_["services"].items, &Yaml::key);
    for (const Member& change : changes_.members)
      if (!std::ranges::contains(known, change.key))
        fail(change.where, fmt::format("the compose file has no service {}{}", quote(change.key),
                                       suggestion(change.key, known)));
      else if (!change.node.is<Table>() && !change.node.is<bool>())
        fail(change.node.where,
             "a service in \"services\" must be false, true, or a table with keys of [nodes]");
  }

  /// Whether `service` runs. An entry in the description's `services` decides. Without one, a service with
  /// profiles runs only if one of them is active.
  bool is_wanted(const Yaml& service) const {
    if (const Member* const change = changes_.find(service.key)) return !change->node.is_false();
    const std::string active = ',' + project_.variable("COMPOSE_PROFILES").value_or("") + ',';
    const std::vector<Yaml> profiles = list_of(service["profiles"]);
    return profiles.empty() || active == ",*," || std::ranges::any_of(profiles, [&](const Yaml& each) {
             return active.contains(',' + text_of(each) + ',');
           });
  }

  void add(const Yaml& service) {
    if (!is_wanted(service) || replicas_of(service) == 0) return;
    check_keys_of(service, ignored_);
    for (const Yaml& network : service["networks"].items)
      if (const Yaml& address = network["ipv4_address"]; address && &address != &fixed_address_of(service))
        ignored_.insert("the second address " + address.text);
    services_.push_back({&service, nodes_, replicas_of(service), mounts_of(service, project_, ignored_)});
    nodes_ += services_.back().count;
    if (nodes_ > kMaxProcesses)
      fail(service.where, fmt::format("at most {} containers are possible", kMaxProcesses));
    for (const ServiceMount& mount : services_.back().mounts) users_[mount.source] += services_.back().count;
    for (const std::string& name : networks_of(service)) {
      const Yaml& network = project_["networks"][name];
      note_unread(network, "networks", {"name", "external", "ipam"}, ignored_);
      note_unread(network["ipam"], "networks.ipam", {"config"}, ignored_);
      for (const Yaml& pool : network["ipam"]["config"].items)
        note_unread(pool, "networks.ipam.config", {"subnet", "ip_range", "gateway"}, ignored_);
    }
  }

  const Service* find(std::string_view name) const {
    const auto found = std::ranges::find(services_, name, [](const Service& each) { return each.yaml->key; });
    return found == services_.end() ? nullptr : &*found;
  }

  void add_name(const std::string& name, const Service& service) {
    for (NodeId i = 0; i < service.count; ++i) names_[lower_case(name)].insert(service.first + i);
  }

  /// Adds the DNS names that `service` defines. Unlike in Compose, a name from `links` or `extra_hosts`
  /// resolves in all containers, not only in the one that declares it.
  void add_names_of(const Service& service) {
    const Yaml& yaml = *service.yaml;
    if (yaml["container_name"]) add_name(text_of(yaml["container_name"]), service);
    if (const Yaml& domain = yaml["domainname"])
      add_name((yaml["hostname"] ? text_of(yaml["hostname"]) : yaml.key) + '.' + text_of(domain), service);
    for (NodeId i = 0; i < service.count && !yaml["container_name"]; ++i)
      if (const std::string name = fmt::format("{}-{}-{}", project_.name(), yaml.key, i + 1);
          domain_name().read({{}, Text{name, {}}}))
        names_[lower_case(name)].insert(service.first + i);
    for (const Yaml& network : entries_of(yaml["networks"]))
      for (const Yaml& alias : list_of(network["aliases"])) add_name(text_of(alias), service);
    for (const Yaml& link : list_of(yaml["links"]))
      if (const std::size_t colon = text_of(link).find(':');
          const Service* const other = find(link.text.substr(0, colon)))
        add_name(link.text.substr(colon + 1), *other);
    for (const Yaml& host : entries_of(yaml["extra_hosts"])) {
      const std::size_t sign = host.key.find_first_of("=:");
      const std::string address = host.items.size() == 1 ? host.items[0].text
                                  : host                 ? host.text
                                                         : host.key.substr(sign + 1);
      const auto owner = std::ranges::find(
          services_, address, [](const Service& each) { return fixed_address_of(*each.yaml).text; });
      !address.empty() && owner != services_.end() ? add_name(host.key.substr(0, sign), *owner)
                                                   : static_cast<void>(ignored_.insert("extra_hosts"));
    }
  }

  // Adds the name of each service, and the form NAME.NETWORK of every name.
  void add_names_with_networks() {
    constexpr std::size_t kMaxNames = 1'000;
    for (const Service& service : services_) add_name(service.yaml->key, service);
    const std::map<std::string, std::set<NodeId>> plain = names_;
    for (const Service& service : services_)
      for (const std::string& domain : domains_of(*service.yaml, project_))
        for (const auto& [name, nodes] : plain) {
          const auto own = nodes.lower_bound(service.first);
          const auto end = nodes.lower_bound(service.first + service.count);
          if (const std::string whole = lower_case(fmt::format("{}.{}", name, domain));
              own != end && names_.size() < kMaxNames && domain_name().read({{}, Text{whole, {}}}))
            names_[whole].insert(own, end);
        }
  }

  /// Returns the table [nodes.names], which maps extra DNS names to nodes. Service names are omitted: each
  /// service becomes a [[nodes.group]], whose name already resolves in DNS.
  Table names() {
    const Location& where = project_["services"].where;
    Table all;
    for (const auto& [name, nodes] : names_) {
      const auto own =
          std::ranges::find(services_, name, [](const Service& each) { return lower_case(each.yaml->key); });
      if (own != services_.end() && nodes.size() > own->count)
        ignored_.insert(fmt::format("the alias {} of other services", name));
      if (own != services_.end()) continue;
      Array ids;
      for (const NodeId node : nodes) ids.push_back({where, std::int64_t{node}});
      all.set(name, std::move(ids), where);
    }
    return all;
  }

  static std::string hostname_for(const Service& service) {
    const Yaml& yaml = *service.yaml;
    return (yaml["hostname"] ? text_of(yaml["hostname"]) : yaml.key) + (service.count > 1 ? "-{id+1}" : "");
  }

  /// Returns the table `depends_on` for `service`, without dependencies on services that do not run.
  Table dependencies_of(const Yaml& service) const {
    Table all;
    for (const Yaml& link : list_of(service["links"]))
      if (const std::string name = link.text.substr(0, link.text.find(':')); find(name) != nullptr)
        all.set_text(lower_case(name), "started", link.where);
    for (const Yaml& entry : entries_of(service["depends_on"])) {
      const std::map<std::string, std::string> conditions = {{"", "started"},
                                                             {"service_started", "started"},
                                                             {"service_healthy", "healthy"},
                                                             {"service_completed_successfully", "completed"}};
      if (!project_["services"][entry.key])
        fail(entry.where, fmt::format("there is no service {}", quote(entry.key)));
      if (!conditions.contains(entry["condition"].text))
        fail(entry["condition"].where,
             "\"condition\" must be service_started, service_healthy or service_completed_successfully");
      if (find(entry.key) != nullptr)
        all.set_text(lower_case(entry.key), conditions.at(entry["condition"].text), entry.where);
    }
    return all;
  }

  /// Returns the `build` that produces the image of `service`. It may belong to another service with the same
  /// image, even one that does not run.
  const Yaml& build_for(const Yaml& service) const {
    const auto tagged = [this](const Yaml& each) {
      const std::string name = image_of(each, project_);
      return name.find(':', name.rfind('/') + 1) == std::string::npos ? name + ":latest" : name;
    };
    for (const Yaml& other : project_["services"].items)
      if (!service["build"] && other["build"] && tagged(other) == tagged(service)) return other["build"];
    return service["build"];
  }

  Table group_for(const Service& service) {
    const Yaml& yaml = *service.yaml;
    Table container = container_of_service(yaml, project_);
    if (const Yaml& build = build_for(yaml))
      container.set("build", build_of(build, project_, ignored_), build.where);
    Array mounts;
    for (ServiceMount mount : service.mounts) {
      if (!mount.source.empty() && users_.at(mount.source) > 1)
        mount.written.set_text("shared", mount.source, yaml.where);
      mounts.push_back({yaml.where, mount.written});
    }
    if (!mounts.empty()) container.set("mounts", std::move(mounts), yaml.where);
    if (Table all = dependencies_of(yaml); !all.members.empty())
      container.set("depends_on", std::move(all), yaml.where);
    if (const Yaml& address = fixed_address_of(yaml))
      container.set_text("address", text_of(address), address.where);
    Table group = group_of_service(yaml, project_);
    group.set("container", container, yaml.where)
        .set_text("hostname", hostname_for(service), yaml["hostname"] ? yaml["hostname"].where : yaml.where)
        .set_text("nodes", fmt::format("{}..{}", service.first, service.first + service.count - 1),
                  yaml.where);
    if (const Member* const change = changes_.find(yaml.key); change != nullptr && change->node.is<Table>())
      merge_nodes(group, Table(change->node.table()));
    return group;
  }

  /// Returns a notice about the first mounted directory that lies inside another one, or an empty string if
  /// there is none.
  std::string note_on_directories() const {
    std::map<std::string, std::string> directories;  // The paths as written, by absolute path.
    for (const auto& [source, users] : users_)
      if (source.ends_with('/')) directories[std::filesystem::absolute(source).lexically_normal()] = source;
    for (const auto& [whole, outer] : directories)
      if (const auto inner = directories.upper_bound(whole);
          inner != directories.end() && inner->first.starts_with(whole))
        return fmt::format(
            "the mounted folder {} lies in {}. Each is a copy of its own, so neither shows what is written "
            "to the other",
            inner->second, outer);
    return "";
  }

  std::vector<std::string> notes() const {
    std::vector<std::string> all;
    const std::string& file = project_["services"].where.file;
    if (const std::string note = note_on_directories(); !note.empty())
      all.push_back(fmt::format("{}: {}", file, note));
    if (std::filesystem::path other = file;
        std::filesystem::exists(other.replace_extension(".override" + other.extension().string())))
      all.push_back(
          fmt::format("{}: Hearsay does not read {}; `docker compose config` joins both files into one", file,
                      other.string()));
    if (!ignored_.empty())
      all.push_back(fmt::format("{}: Hearsay ignores {}", file, fmt::join(ignored_, ", ")));
    if (!project_.unset().empty())
      all.push_back(fmt::format("{}: these variables are not set, and count as empty: {}", file,
                                fmt::join(project_.unset(), ", ")));
    return all;
  }

  const Project& project_;
  const Table& changes_;
  std::vector<Service> services_;
  NodeId nodes_ = 0;
  std::map<std::string, NodeId> users_;  // The number of containers that mount each source.
  std::map<std::string, std::set<NodeId>> names_;
  std::set<std::string> ignored_;
};

}  // namespace

ComposeResult description_of(const Project& project, const Table& services) {
  return Translation(project, services).translate();
}

}  // namespace hearsay::scenario::compose
