// What the modules of src/report/page hand to each other. The type checker reads this file, and nobody else.

/** A run, as the program writes it. All times end in `_us`, or are ticks. */
interface Recording {
  name: string;
  world: string;
  virtual?: boolean; // programs ran in virtual time
  traffic?: Traffic | null; // only of programs
  recipe?: Recipe; // only of programs
  seed: number;
  nodes: number;
  weight: number; // how many nodes each entry of the columns stands for
  commit: 'all' | 'alive';
  interval_us: number;
  deadline_us: number;
  commit_latency_us?: Record<string, number | null> | null; // a null quantile falls on a lost version
  runs?: number; // how many runs the verdict and the latency cover; not live
  duration_us: number;
  gossip: { protocol: string; parameters: Record<string, string | number> } | null;
  tick_us: number;
  verdict: 'pass' | 'fail' | 'inconclusive' | null;
  interrupted: boolean;
  expectations: { that: string; verdict: string; why: string; warns?: boolean }[];
  reasons: string[];
  notes?: [string, string][];
  faults: Fault[];
  node_events: [at_us: number, node: number, what: NodeEvent][];
  remedies: Remedy[];
  controls: boolean;
  backlog?: Backlog; // only live
  versions: Version[];
}
type NodeEvent = 'down' | 'up' | 'wiped' | 'paused' | 'resumed'; // wiped: it went down, or came back, without its memory
interface Recipe {
  program: string;
  commands: [node: number, command: string][];
  steps: [at_us: number, text: string][];
  repeat: string;
}
/** The versions that are neither committed nor lost. Some are stuck: they await nodes that are down or paused. */
interface Backlog { versions: number; stuck: number; awaited: number[] }
interface Remedy { with: string; without: string[]; saves: number[]; loses: number[]; messages: number }
interface Fault {
  name: string;
  kind: string;
  on_nodes: boolean;
  hit: number;
  victims: number[]; // the first five nodes that it hit
  lasts: boolean; // false: it acts at the moment at which a window opens
  next_us: number | null; // when it opens next
  parameters: Record<string, string>;
  windows: [from_us: number, to_us: number | null][];
  in_force: boolean;
  sides?: number[][][];
}
interface Version {
  version: number;
  published_us: number;
  committed_us: number | null;
  end: 'committed' | 'lost' | 'open';
  required: number;
  holding: number;
  overtaken?: number; // how many of these hold only newer values of all its keys
  sent: number;
  learned: number[];
  flight: number[];
  from: string; // two letters for each node
  again: number[];
  losses: [times: number[], senders: string, receivers: string, faults: number[]];
  unshown: Unshown; // dropped messages that are not in `losses`
  late: number[]; // nodes that lacked it at the deadline, and learned it afterwards
  fates: Fates; // of all messages to the nodes that lack it, or lacked it at the deadline
  write?: Write | null;
}
/** What became of a message by the deadline. A number is the fault that dropped it. */
type Fate = number | 'arrived' | 'refused' | 'rejected' | 'under_way';
/** How many messages to each node had a fate. */
type Fates = [fate: Fate, counts: number[]][];
/** How many messages to each node a fault dropped. */
type Unshown = [fault: number, counts: number[]][];
/** What a version carries. Of two writes to one key, the one with the later time, count and version wins. */
interface Write { time: number; count: number; entries: Record<string, string | null> }
interface Status {
  commit_latency_us: Recording['commit_latency_us'];
  now_us: number;
  down: number[];
  backlog: Backlog;
  open?: Version | null; // a recent version that has not settled
  faults: Fault[];
}
interface Kind { name: string; summary: string; on_messages: boolean; parameters: Parameter[] }
interface Parameter { name: string; type: string; default?: string | number | null; summary: string; choices?: string[] }

/** A recording, ready to be shown. */
interface Run extends Recording {
  live: boolean;
  lives: Life[];
  open?: Life; // live: a recent version that is not yet among them
  longest: number; // the longest life, in ms
  outages: Outage[];
}
/** A node was down or paused, in ms of the run. */
interface Outage { node: number; from: number; to: number; state: 'down' | 'paused' }
/** The life of a version. All times are ms since it was published; Infinity is never. */
interface Life {
  id: number;
  published: number; // ms since the run began
  committed: number;
  end: 'committed' | 'lost' | 'open';
  sent: number;
  learned: number[]; // by node
  flight: number[];
  from: number[];
  losses: Loss[];
  unshown: Unshown;
  fates: Fates;
  late: number[]; // only of a lost version
  again: [node: number, time: number][]; // nodes that had lost their memory heard it again
  write: Write | null;
  overtaken: number; // nodes that need it no more: they hold something newer
  look?: number; // the colour of what it wrote
  history?: KeyHistory; // only of a key: what nodes served of it
  order: number[]; // nodes, in the order in which they heard
  rank: number[]; // by node: its place in that order
  times: number[]; // when the first, the second, … heard
  reached: number;
  heard: number; // how many nodes it reached, even if an entry stands for many nodes
  forgot: Map<number, [from: number, to: number][]>; // nodes that lost their memory, and heard again
  missing: number[]; // nodes that should know it in the end, and do not
  missed: number; // the exact number of these, even if an entry stands for many nodes
  span: number; // until nothing new happens
}
/** A message that would have brought news, and was dropped. `fault` -1: the receiver was down. */
interface Loss { at: number; from: number; to: number; fault: number; door: number }

/** What nodes served of a key. */
interface KeyHistory {
  key: string;
  writes: { life: Life; value: string | null; look: number }[]; // the one that wins against all comes last
  served: Serving[][]; // by node
}
/** From a time of the run on, a node serves this write, which it heard from another; -1: it serves nothing. */
interface Serving { at: number; write: number; from: number }

/** Text, or a fault to be named in its colour. */
type Part = string | Fault;
interface Story { title: string; text: Part[]; way: number }

/** Where nodes stand in the disc, whose radius is 1. */
interface Places {
  x: number[];
  y: number[];
  step: number; // from ring to ring
  sectors: Sector[]; // one for each group of nodes that a partition keeps from others
  sector: number[]; // by node
}
interface Sector { from: number; to: number; nodes: number[] }
interface Paper { pen: CanvasRenderingContext2D; width: number; height: number }
/** What all parts of the disc need. `x` and `y` are where nodes stand on the canvas; [-1] is the initiator. */
interface View {
  pen: CanvasRenderingContext2D;
  run: Run;
  life: Life;
  moment: number;
  places: Places;
  x: number[];
  y: number[];
  centre: [number, number];
  radius: number;
  dot: number; // the radius of a node
  crowd: boolean; // too many nodes for lines and numbers
  flight: number; // how long a message is seen at least, in ms
}
/** When something was wrong, in ms of the run. */
interface Lane { name: string; look: number; windows: [from: number, to: number][] }
/** Where times and places stand in the climb. */
interface Frame {
  pen: CanvasRenderingContext2D;
  left: number;
  width: number;
  height: number;
  x: (time: number) => number;
  y: (place: number) => number;
}
/** Where times stand in the columns, and how high a column of this age is. */
interface Scale extends TimeAxis {
  base: number;
  column: number; // the width of one
  y: (age: number) => number;
}

/** What the programs of a run said and logged. All times are µs of the run. */
interface Traffic {
  servers: boolean;
  whole: boolean; // false: only the first messages and lines
  names: string[]; // of the parties: first all nodes, then clients and services
  types: string[];
  messages: Sending[];
  lines: [at: number, node: number, text: string][];
  changes: [at: number, node: number, words: string, fault: number, leaves: number][]; // "is asked to leave"
  usage: number[][]; // time, node, packets, the largest one, sockets, files, threads, memory
  starts?: [node: number, from: number, to: number, isReady: number][]; // A node ran, but was not yet ready.
  late: number[]; // the nodes that are no part of the cluster at first
  findings: Finding[];
  connections?: [message: number, verb: string, words: string][]; // without those of short exchanges
  holds: [from: number, to: number, node: number, fault: number][]; // a node was paused, slow or skewed
  beliefs: [at: number, node: number, about: number, alive: number][] | null; // null: no members
}
type Sending = [
  later: number, // than the message before
  took: number, // -1: it never ended
  from: number,
  to: number,
  type: number,
  end: number, // under way, delivered, dropped, failed
  fault: number, // -1: none
  copy: number,
  size: number,
  body: string, // a character for each byte; may be only the beginning
  versions: number[], // that it seems to tell
];
interface Finding {
  figure: string; // empty: it is a warning
  is_mistake: boolean; // false: a warning, or the worst case of a figure
  story: 'version' | 'moment' | 'members' | 'usage';
  title: string;
  text: string;
  version: number; // 0: none
  node: number; // -1: none
  at_us: number | null;
  ends_us?: [node: number, at: number][]; // kills that took all copies of its version
  shows_us?: number; // later than at_us, if time might have mended it
  quoted?: [from: number, arrived: number] | null; // the message that the text quotes
}
type ViewName = 'messages' | 'members' | 'versions' | 'usage';
/** Traffic, ready to be shown. */
interface Journal extends Traffic {
  run: Run;
  lanes: string[]; // the names of the lines, from left to right
  laneOf: number[]; // by party
  sent: Entry[];
  logged: Entry[];
  bands: Band[];
  edges: Entry[]; // notes at the ends of bands
}
/** A message, a line of a log, or a note. The last two have their text in `body`. */
interface Entry {
  kind: 'message' | 'line' | 'note';
  number: number;
  at: number;
  ended: number;
  from: number;
  to: number;
  type: string;
  end: 'under way' | 'delivered' | 'dropped' | 'failed';
  fault: number;
  copy: boolean;
  size: number;
  body: string;
  versions: number[];
  is_effect: boolean; // a note on what the messages of its instant cause
  strong: boolean;
  y: number;
  yEnd: number;
  room: number; // the height of its row
}
/** A fault was open, or a node was down or held. `node` -1: the network. */
interface Band { from: number; to: number; node: number; look: number; what: string; sides?: number[][][] }
/** The entries that matter, each with a sentence, and the one to look at first. */
interface Plot { steps: Map<Entry, string>; suspect: Entry | null }
/** One end of an entry. */
interface Point { at: number; rank: number; entry: Entry; arrives: boolean; y: number }
interface Rows {
  points: Point[];
  folds: { y: number; lasts: number; messages: number }[]; // quiet times, and stretches of crowded messages
  height: number;
  tightest: number; // the least room of an entry
  hasLogs: boolean; // some line of a log has room for its text
}
interface Desk {
  journal: Journal;
  finding: Finding | undefined;
  plot: Plot | null;
  life: Life | undefined; // the version that is followed
  filter: { node: number; type: string; text: string; bytes: string }; // bytes: the text as bodies have it
  entries: Entry[]; // that pass the filter
  rows: Rows;
  zoom: number;
  chosen: Entry | null;
  drawn: { sheet: Sheet; visible: Entry[] } | null;
  onChange: () => void;
}
/** What all parts of the diagram need. */
interface Sheet extends Paper {
  journal: Journal;
  chosen: Entry | null;
  suspect: Entry | null;
  left: number;
  logs: number; // where the lines of nodes end, and the texts of logs begin
  apart: number; // from line to line
  top: number; // the place of the rows that is at the top of the canvas
  xOfLane: (lane: number) => number;
  x: (party: number) => number;
}
type Wording = [text: string, colour: string, weight: number][];
/** A membership view from a time on; null: its node is down. */
interface ViewInterval { from: number; state: 'alive' | 'dead' | 'buried' | 'missed' | null }
/** Times are ms. */
interface TimeAxis {
  from: number;
  to: number;
  width: number;
  folds: number[][];
  shown: number; // the time outside of the folds
  x: (time: number) => number;
  time: (x: number) => number;
}
