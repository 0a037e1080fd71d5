services:
  primary: { image: ./redis.tar, command: redis-server --protected-mode no --hz 2 }
  replica: { image: ./redis.tar, command: redis-server --protected-mode no --hz 2 --replicaof primary 6379 }
  sentinel:
    image: ./redis.tar
    depends_on: [primary]
    restart: on-failure
    scale: 3
    command:
      - sh
      - -c
      - >-
        test -f /data/conf || printf 'sentinel %s\n' 'resolve-hostnames yes' 'monitor shop primary 6379 ${QUORUM:-2}'
        'down-after-milliseconds shop 3000' 'failover-timeout shop 10000' >/data/conf;
        exec redis-server /data/conf --sentinel --protected-mode no
