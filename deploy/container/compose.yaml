# Three nodes on one machine, for Redis clients at 127.0.0.1:6381 to 6383 and consoles at 8081 to 8083. All ports speak TLS.
#
#     minidote-certificates --nodes a@a,b@b,c@c deploy/container/secrets
#     mv deploy/container/secrets/ca.key ~
#     head -c 18 /dev/urandom | base64 | tee deploy/container/secrets/{a,b,c}/password
#     chown -R 10001 deploy/container/secrets
#     docker compose --file deploy/container/compose.yaml up --detach
#     redis-cli --tls --cacert deploy/container/secrets/ca.pem -p 6381 --askpass
#
# The certificates expire after 824 days. To renew them while the nodes run:
#
#     minidote-certificates --renew --ca-key ~/ca.key deploy/container/secrets && chown -R 10001 deploy/container/secrets
#
# minidote-certificates is in bin/ of the archive, and in deploy/bin/ of a checkout.
# Containerfile shows how to build the image. podman-compose takes the same file.

x-node: &node
  image: minidote
  restart: unless-stopped
  stop_grace_period: 30s # more than twice shutdown.timeout: a stop waits for clients, then writes a snapshot
  read_only: true
  tmpfs: ["/tmp:exec,size=64m,mode=1777"] # native libraries are loaded from here
  mem_limit: 2g # for 640 MiB of data; from 4g on, data gets 50 %
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-settings: &settings
  MINIDOTE_NODES: a@a:7800,b@b:7800,c@c:7800
  MINIDOTE_UNPROTECTED_PORTS: refuse
  MINIDOTE_REDIS_PASSWORD_FILE: /secrets/password
  MINIDOTE_REDIS_TLS_CERTIFICATE: /secrets/node.pem
  MINIDOTE_REDIS_TLS_KEY: /secrets/node.key
  MINIDOTE_PEER_TLS_CERTIFICATE: /secrets/node.pem
  MINIDOTE_PEER_TLS_KEY: /secrets/node.key
  MINIDOTE_PEER_TLS_CA: /secrets/ca.pem

services:
  a:
    <<: *node
    environment: { <<: *settings, MINIDOTE_NODE_NAME: a }
    ports: ["127.0.0.1:6381:6379", "127.0.0.1:8081:8080"]
    volumes: ["a:/var/lib/minidote", "./secrets/a:/secrets:ro"]
  b:
    <<: *node
    environment: { <<: *settings, MINIDOTE_NODE_NAME: b }
    ports: ["127.0.0.1:6382:6379", "127.0.0.1:8082:8080"]
    volumes: ["b:/var/lib/minidote", "./secrets/b:/secrets:ro"]
  c:
    <<: *node
    environment: { <<: *settings, MINIDOTE_NODE_NAME: c }
    ports: ["127.0.0.1:6383:6379", "127.0.0.1:8083:8080"]
    volumes: ["c:/var/lib/minidote", "./secrets/c:/secrets:ro"]

volumes: { a: {}, b: {}, c: {} }
