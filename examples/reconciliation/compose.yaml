# Two services with declared replica counts. Swarm starts or stops tasks to match.
version: "3.8"

x-idle: &idle
  image: ${WEB_IMAGE:?set it to an example image, see examples/README.md}
  command: [sleep, infinity]
  user: "65534:65534"
  init: true

services:
  first:
    <<: *idle
    deploy:
      replicas: ${FIRST:-3}
      endpoint_mode: dnsrr
  second:
    <<: *idle
    deploy:
      replicas: ${SECOND:-2}
      endpoint_mode: dnsrr
