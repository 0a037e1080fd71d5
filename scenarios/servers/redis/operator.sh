#!/bin/bash
# What a careful operator of Redis Cluster does. A verb that does not apply, or that a fault breaks off, is no error.
#   operator ADDRESS VERB [ARGUMENT...]
self=$1 verb=$2
shift 2
set -f
declare -A ip flags primary slots

# ---- Requests.

# ask ADDRESS COMMAND...: sets $answer. A connection that took long is given up, since the plan may be out of date.
# Bash cannot limit a connect, and one to a silent machine takes minutes. So a child makes it, and is ended if it is late.
ask() {
  local to=$1 began=$SECONDS
  shift
  answer=
  read -r -t 4 -N 1000000 answer < <({
    ((SECONDS - began < 2)) && printf '%s\r\n' "$@" QUIT >&3 && read -r -t 2 -N 1000000 -u 3 answer
    printf %s "$answer"
  } 2>/dev/null 3<>"/dev/tcp/$to/{port}")
  (($? > 128)) && kill $! 2>/dev/null
  answer=${answer//$'\r'/}
  [[ $answer ]]
}

# The same, but it succeeds only if the node accepts the first command.
tell() { ask "$@" && [[ $answer == +* ]]; }

# Repeats a command until it succeeds, for at most 30 s.
soon() {
  for _ in {1..100}; do
    "$@" && return
    sleep 0.3
  done
  false
}

# ---- What a node believes.

# look ADDRESS: fills the four tables by id. $me is the id of that node, and $all has all ids.
look() {
  ask "$1" 'CLUSTER NODES' || return
  local IFS=$'\n' line id words
  all=() me=
  for line in ${answer%%$'\n\n'*}; do
    # shellcheck disable=SC2206  # globs are off, and a here-string would cost a file for each line
    IFS=' ' words=($line)
    [[ ${words[7]} && ${words[2]} != *handshake* ]] || continue
    id=${words[0]}
    all+=("$id")
    ip[$id]=${words[1]%%:*}
    flags[$id]=,${words[2]},
    primary[$id]=${words[3]#-}
    line=${words[*]:8}
    line=${line%%\[*}
    slots[$id]=${line% }
    [[ ${words[2]} == myself* ]] && me=$id ip[$id]=$1
  done
  [[ $me ]]
}

is_up() { [[ $1 && ${flags[$1]} && ${flags[$1]} != *,@(fail|fail\?|noaddr),* ]]; }
is_replica() { [[ ${flags[$1]} == *,slave,* ]]; }
is_spare() { [[ ! ${slots[$1]} && " ${primary[*]} " != *" $1 "* ]]; }
knows() { look "$1" && ((${#all[@]} == $2)); }
is_in_sync() { ask "$1" 'INFO replication' && [[ $answer == *link_status:up* ]]; }

# owns ID SLOT
owns() {
  local range
  for range in ${slots[$1]}; do
    ((${range%-*} <= $2 && $2 <= ${range#*-})) && return
  done
  false
}

# shard_at ADDRESS: sets $found to the primary of the shard of that node, if that is up.
shard_at() {
  for found in "${all[@]}"; do
    [[ ${ip[$found]} == "$1" ]] || continue
    is_up "$found" || continue
    is_replica "$found" && found=${primary[$found]}
    is_up "$found" && ! is_replica "$found"
    return
  done
  false
}

# ---- The verbs.

# create LAYOUT ADDRESS...: the first three nodes become primaries, and the others their replicas.
create() {
  local layout=$1 everyone=("${@:2}") count=$(($# - 1)) replicas='{replicas}' i j address
  local ranges=('0 0 3 5460' '1 2 5461 10922' '10923 16383') shards=$((count < 3 ? count : 3))
  [[ $layout == tiny ]] && ranges=('0 0' '1 2' '3 16383')
  for i in 0 1 2; do tell "${everyone[i % shards]}" "CLUSTER ADDSLOTSRANGE ${ranges[i]}" || return; done
  for ((i = 0; i < count; i++)); do
    local commands=("CLUSTER SET-CONFIG-EPOCH $((i + 1))")
    for ((j = 0; j < i; j++)); do commands+=("CLUSTER MEET ${everyone[j]} {port}"); done
    tell "${everyone[i]}" "${commands[@]}" || return
  done
  sleep 1
  for address in "${everyone[@]}"; do soon knows "$address" "$count" || return; done
  for ((i = 3; i < count; i++)); do
    [[ $replicas == pairs ]] && j=$(((i - 3) / 2)) || j=$i
    shard_at "${everyone[j % 3]}" || return
    tell "${everyone[i]}" "CLUSTER REPLICATE $found" || return
  done
  sleep 2
  for address in "${everyone[@]:3}"; do soon is_in_sync "$address" || return; done
}

# Promotes a replica, unless it has no data: the documents warn of that.
failover() {
  ask "$self" 'INFO replication' && [[ $answer == *down_since_seconds:-1* ]] && return
  tell "$self" "CLUSTER FAILOVER $1"
}

# Stores keys in the shard of this node. One of each three belongs to each shard, and none to the slots that move.
store() {
  look "$self" || return
  shard_at "$self" || return
  ask "${ip[$found]}" "SET a $self" "SET b $self" "SET c $self" "SET d $self EX 5" "SET f $self EX 5" "SET g $self EX 5"
}

# Makes this node a replica in the shard of another one. A primary with slots stays what it is.
replicate() {
  look "$self" || return
  shard_at "$1" || return
  [[ ! ${slots[$me]} && $found != "$me" ]] || return
  is_replica "$me" || is_spare "$me" || return
  tell "$self" "CLUSTER REPLICATE $found"
}

# Moves one of the slots 0, 1 and 2 from the shard of another node to that of this one. They have no keys.
# The import begins and ends in one request, since a node that is left importing ignores all news of that slot.
move() {
  look "$self" || return
  shard_at "$1" || return
  local from=$found slot
  shard_at "$self" || return
  [[ $found != "$from" ]] || return
  for slot in 0 1 2; do
    owns "$from" $slot || continue
    tell "${ip[$from]}" "CLUSTER SETSLOT $slot MIGRATING $found" &&
      tell "${ip[$found]}" "CLUSTER SETSLOT $slot IMPORTING $from" "CLUSTER SETSLOT $slot NODE $found" &&
      look "${ip[$found]}" && owns "$me" $slot && tell "${ip[$from]}" "CLUSTER SETSLOT $slot NODE $found"
    return
  done
}

# know_each_other ID...: whether each of these nodes answers, and lists them all.
know_each_other() {
  local one other
  for one; do
    look "${ip[$one]}" || return
    for other; do [[ " ${all[*]} " == *" $other "* ]] || return; done
  done
}

# Resets a node that has neither slots nor replicas, and brings it in again. A replica of a dead primary is still needed.
# So is a node while another one joins: it may be the only one that knows of that.
reset() {
  look "$self" || return
  local members=() others=() one known=${#all[@]}
  for one in "${all[@]}"; do [[ $one != "$me" ]] && is_up "$one" && members+=("$one") && others+=("${ip[$one]}"); done
  ((${#others[@]})) && know_each_other "${members[@]}" || return
  knows "$self" "$known" && [[ $answer != *handshake* ]] && is_spare "$me" || return
  ! is_replica "$me" || is_up "${primary[$me]}" || return
  tell "$self" "CLUSTER RESET $1" "CLUSTER MEET ${others[0]} {port}" || return
  [[ $1 == soft ]] || for one in "${others[@]}"; do tell "$one" "CLUSTER FORGET $me"; done
}

# Forgets a node only if no node that answers knows of its slots or replicas: one view may be old or incomplete.
forget() {
  local one other ids=() peers='{peers}'
  look "$self" || return
  for one in "${all[@]}"; do [[ ${ip[$one]} == "$1" ]] && ids+=("$one"); done
  for other in "$self" ${peers//,/ }; do
    look "$other" || continue
    for one in "${ids[@]}"; do is_spare "$one" || return; done
  done
  for one in "${ids[@]}"; do tell "$self" "CLUSTER FORGET $one"; done
}

"$verb" "$@" || [[ $verb != create ]]
