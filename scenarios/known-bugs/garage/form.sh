#!/bin/bash
# Connects the nodes of Garage, and gives each a role: form.sh DIR ADDRESS...
config=$1/garage.toml
ids=()
for address in "${@:2}"; do
  ids+=("$(curl --silent --header 'Authorization: Bearer t' "http://$address:3903/v2/GetNodeInfo?node=self" |
    grep --only-matching '[0-9a-f]\{64\}' | head -1)")
  garage -c "$config" node connect "${ids[-1]}@$address:3901"
done
sleep 2
garage -c "$config" layout assign -z z -c 1G "${ids[@]}" && garage -c "$config" layout apply --version 1
