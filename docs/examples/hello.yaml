# A first service: quorate cluster deploy hello docs/examples/hello.yaml
version: "3.8"
services:
  web:
    image: ${HELLO_IMAGE:-busybox:stable}
    command: [sh, -c, "echo hello from $$(hostname) > /tmp/index.html && exec httpd -f -p 8080 -h /tmp"]
    hostname: "{{.Node.Hostname}}"
    stop_grace_period: 1s
    deploy:
      replicas: 3
      endpoint_mode: dnsrr
      placement:
        preferences: [{spread: node.labels.quorate.zone}]
      resources:
        reservations: {memory: 16M}
      update_config: {order: start-first}
  # Requests `web` by name every five seconds and logs the response.
  visitor:
    image: ${HELLO_IMAGE:-busybox:stable}
    command:
      - sh
      - -c
      - while true; do (echo -e 'GET / HTTP/1.0\r\n\r'; sleep 1) | nc web 8080 | tail -n 1; sleep 4; done
    stop_grace_period: 1s
    deploy:
      endpoint_mode: dnsrr
