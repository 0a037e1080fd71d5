services:
  consul:
    image: ./consul.tar
    command: consul agent -server -bootstrap-expect ${QUORUM:-3} -retry-join consul -retry-interval 1s -data-dir /data/consul -hcl disable_update_check=true
    scale: 3
