# Start one instance with the profile kiel, and one with oslo.
minidote:
  nodes:
    - kiel@127.0.0.1:7801
    - oslo@127.0.0.1:7802
  data.dir: target/data/${minidote.node.name}
  cache.time-to-live: 10m
server.address: 127.0.0.1
management:
  endpoints.web.exposure.include: health, metrics
  endpoint.health:
    probes.enabled: true
    show-details: always
---
spring.config.activate.on-profile: kiel
minidote.node.name: kiel
server.port: 8081
---
spring.config.activate.on-profile: oslo
minidote.node.name: oslo
server.port: 8082
