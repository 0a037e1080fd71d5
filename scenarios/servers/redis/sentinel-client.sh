#!/bin/bash
# Asks the Sentinel of this machine for the primary, and adds a version to a set there.
#   client VERSION
exec 3<>"/dev/tcp/127.0.0.1/{port}" || exit
printf 'SENTINEL GET-MASTER-ADDR-BY-NAME main\r\n' >&3 || exit
for _ in 1 2 3; do read -r -u 3 host || exit; done

exec 3<>"/dev/tcp/${host%?}/6379" || exit
printf 'SADD versions %s\r\n' "$1" >&3 || exit
read -r -u 3 answer || exit
echo "$answer"
[[ $answer == :* ]]
