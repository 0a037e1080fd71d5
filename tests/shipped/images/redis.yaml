services:
  redis:
    image: ./redis.tar
    command: redis-server --port 7000 --cluster-enabled yes --protected-mode ${PROTECTED:-no} --dir /data --cluster-node-timeout 5000
    scale: 3
  # This job joins the nodes, but forgets their slots.
  create:
    image: ./redis.tar
    profiles: [forgetful]
    command: sh -c 'sleep 1; for i in 3 4; do printf "CLUSTER MEET 172.18.0.$$i 7000\r\nQUIT\r\n" | nc 172.18.0.2 7000; done'
