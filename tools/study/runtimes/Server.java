// Server ADDRESS PEER...: the gossip server that server.toml describes.
import module java.base;

final int PORT = 7000, INTERVAL = 500, TIMEOUT = 5000;
final StringBuilder writes = new StringBuilder(".");
final Map<String, Long> aliveUntil = new HashMap<>();
String shown = "";

long now() { return System.nanoTime() / 1_000_000; }

synchronized void learn(int version) {
  while (writes.length() <= version) writes.append('.');
  if (writes.charAt(version) == 'x') return;
  writes.setCharAt(version, 'x');
  IO.println("has " + version);
}

synchronized void hear(DatagramPacket message) {
  aliveUntil.put(message.getAddress().getHostAddress(), now() + TIMEOUT);
  for (int version = 0; version < message.getLength(); ++version)
    if (message.getData()[version] == 'x') learn(version);
}

synchronized void gossip(DatagramSocket udp, String[] nodes) {
  var members = nodes[0];
  var message = writes.toString().getBytes();
  for (var peer : Arrays.copyOfRange(nodes, 1, nodes.length)) {
    if (aliveUntil.getOrDefault(peer, Long.MIN_VALUE) > now()) members += " " + peer;
    try {
      udp.send(new DatagramPacket(message, message.length, new InetSocketAddress(peer, PORT)));
    } catch (IOException _) { // The next round tries again.
    }
  }
  if (!members.equals(shown)) IO.println("members " + members);
  shown = members;
}

void main(String[] nodes) throws IOException {
  var udp = new DatagramSocket(new InetSocketAddress(nodes[0], PORT));
  Thread.ofPlatform().daemon().start(() -> {
    for (String line; (line = IO.readln()) != null; ) learn(Integer.parseInt(line));
  });
  Executors.newSingleThreadScheduledExecutor()
      .scheduleWithFixedDelay(() -> gossip(udp, nodes), 0, INTERVAL, TimeUnit.MILLISECONDS);
  for (var bytes = new byte[65536]; ; ) {
    var message = new DatagramPacket(bytes, bytes.length);
    udp.receive(message);
    hear(message);
  }
}
