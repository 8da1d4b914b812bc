# The results of `router_service` and `node_services` in version 0.5.0, without the image, for the routes of
# test_keep_alive.py. Never edit a recording to make a test pass.
- name: quorate-ingress_router
  files:
    common.cfg: |
      # Read by the proxy and by the health service.
      global
          fd-hard-limit 65536
          log stdout format raw local0

      resolvers docker
          nameserver engine 127.0.0.11:53
          # The default of 512 bytes fits only about twenty tasks.
          accepted_payload_size 8192
          # Docker removes a task from DNS two seconds before it sends the stop signal.
          timeout resolve 500ms
          timeout retry 500ms
          # Keep the last addresses while the old task has left DNS and its replacement is not yet listed.
          hold nx 10s
          hold other 10s
          hold refused 10s
          hold timeout 10s

      defaults
          mode http
          log global
          option httplog
          option dontlognull
          option dontlog-normal
          timeout client 60s
          timeout http-request 10s
          timeout server 60s
          timeout tunnel 1h
          # Connections to a failed node hang, and its tasks stay in DNS until Swarm marks it down.
          timeout connect 1s
          balance leastconn
          # Each retry uses a different task.
          retries 8
          option redispatch 1
          retry-on conn-failure empty-response
          # Do not reuse backend connections, because a task may be closing them.
          option http-server-close
          # tcp-ut aborts a request that the task's node does not acknowledge.
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3 tcp-ut 5s
    router.cfg: |
      global
          # Room for 64 kB of headers, as in the proxy.
          tune.bufsize 73728
          tune.http.maxhdr 512

      # The proxy's forwarding headers pass through unchanged.
      frontend routes
          bind :8080
          # A request can take two connections, and the second must not wait for the process's limit.
          maxconn 12000
          no option dontlog-normal
          log-format "quorate-request %ST %Ta %ts %[var(txn.route),field(1,:)] %HM %[var(txn.host),bytes(0,253),url_enc] %HPO"
          acl routed var(txn.route) -m found
          acl verifying var(txn.verify) -m found
          http-request set-var(txn.verify) req.hdr(quorate-verify)
          http-request set-var(txn.host) req.hdr(host),field(1,:),rtrim(.),lower
          http-request set-var(req.parent) var(txn.host),field(2,.,0)
          http-request set-var(req.path) path,concat(/)
          http-request set-var(txn.route) str(shop_closing:1) if !routed { var(txn.host) -m str closing.example.com }
          http-request set-var(txn.route) str(shop_serial:2) if !routed { var(txn.host) -m str serial.example.com }
          http-request unset-var(txn.route) if { var(txn.route) -m str none }
          http-request return status 404 content-type text/plain string "No such site.\n" if !routed
          http-after-response set-header Quorate-Router "${ROUTER_ID}" if routed verifying
          use_backend retry-once if { method GET HEAD OPTIONS }
          use_backend %[var(txn.route)]

      # A backend has one limit for all retries. Connections may be retried often, but a request that crashes its
      # task must not reach every replica. Safe requests therefore pass through a second backend.
      backend retry-once
          retries 1
          retry-on empty-response
          timeout server 3660s
          # This router has just stopped listening. Without a response, the proxy tries another one.
          errorfile 503 /dev/null
          http-request set-header Quorate-Route %[var(txn.route)]
          server attempt abns@attempt no-check

      frontend attempt
          bind abns@attempt
          no log
          # Close the connection, as the task did.
          errorfile 502 /dev/null
          http-request set-var(txn.route) req.hdr(quorate-route)
          http-request del-header Quorate-Route
          use_backend %[var(txn.route)]

      backend shop_closing:1
          retry-on conn-failure
          timeout server 60s
          option srvtcpka
          srvtcpka-idle 50s
          srvtcpka-intvl 10s
          tcp-request inspect-delay 2s
          tcp-request content accept if { nbsrv gt 0 } || WAIT_END
          server-template task1- 64 tasks.shop_closing:8000

      backend shop_serial:2
          retry-on conn-failure
          timeout server 60s
          option srvtcpka
          srvtcpka-idle 50s
          srvtcpka-intvl 10s
          tcp-request inspect-delay 2s
          tcp-request content accept if { nbsrv gt 0 } || WAIT_END
          server-template task1- 64 tasks.shop_serial:8000
  container:
    Env:
    - ROUTER_ID={{.Service.ID}}
    Healthcheck:
      Test:
      - CMD-SHELL
      - test -s /dev/shm/haproxy.pid
      Interval: 2000000000
      Retries: 30
    Labels:
      com.docker.stack.namespace: quorate-ingress
      quorate.app.lingers: 'true'
    StopGracePeriod: 600000000000
  ports: {}
  placement:
    Preferences:
    - Spread:
        SpreadDescriptor: node.labels.quorate.zone
- name: quorate-ingress_proxy
  files:
    common.cfg: |
      # Read by the proxy and by the health service.
      global
          fd-hard-limit 65536
          log stdout format raw local0

      resolvers docker
          nameserver engine 127.0.0.11:53
          # The default of 512 bytes fits only about twenty tasks.
          accepted_payload_size 8192
          # Docker removes a task from DNS two seconds before it sends the stop signal.
          timeout resolve 500ms
          timeout retry 500ms
          # Keep the last addresses while the old task has left DNS and its replacement is not yet listed.
          hold nx 10s
          hold other 10s
          hold refused 10s
          hold timeout 10s

      defaults
          mode http
          log global
          option httplog
          option dontlognull
          option dontlog-normal
          timeout client 60s
          timeout http-request 10s
          timeout server 60s
          timeout tunnel 1h
          # Connections to a failed node hang, and its tasks stay in DNS until Swarm marks it down.
          timeout connect 1s
          balance leastconn
          # Each retry uses a different task.
          retries 8
          option redispatch 1
          retry-on conn-failure empty-response
          # Do not reuse backend connections, because a task may be closing them.
          option http-server-close
          # tcp-ut aborts a request that the task's node does not acknowledge.
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3 tcp-ut 5s
    proxy.cfg: |
      global
          # Keep serving for this long after the stop signal, while health checks fail.
          grace "${LINGER}"
          # Room for 64 kB of headers.
          tune.bufsize 73728
          tune.http.maxhdr 512

      frontend state
          bind :8400
          monitor-uri /health
          monitor fail if { stopping }

      frontend public
          bind :8080
      .if strneq("${PROXY_FROM}","")
          # PROXY headers from other addresses are rejected.
          tcp-request connection expect-proxy layer4 if { src "${PROXY_FROM[*]}" }
      .endif
      .if defined(LOG_FORMAT)
          log-format "${LOG_FORMAT}"
      .endif
          # The load balancer drops a connection after 350 seconds without a packet.
          option clitcpka
          clitcpka-idle 120s
          http-request set-var(req.client) src
      .if defined(TRUSTED_PROXIES_FILE)
          # A CDN appends the visitor's address. Any earlier address is the visitor's own claim.
          acl trusted src -f "${TRUSTED_PROXIES_FILE}"
          http-request set-var(req.client) req.hdr_ip(x-forwarded-for,-1) if trusted
          http-request del-header cf- -m beg unless trusted
          http-request del-header cf_ -m beg unless trusted
          http-request del-header cloudfront -m beg unless trusted
          http-request del-header clientip -m end unless trusted
      .endif
          http-request set-var(req.true_client) req.fhdr(true-client-ip)
          http-request set-var(req.fastly_client) req.fhdr(fastly-client-ip)
          # Discard forwarding headers supplied by the client. Many servers read other punctuation as a hyphen.
          http-request del-header forwarded -m sub
          http-request del-header real-ip -m end
          http-request del-header real_ip -m end
          http-request del-header client-ip -m end
          http-request del-header client_ip -m end
          http-request del-header connecting_ip -m end
          http-request del-header cf_connecting-ip
          http-request deny status 400 if { req.hdr_names -i -m reg '(real|client|connecting)[^a-z0-9,-]ip(,|$)' 'cf[^a-z0-9,-]connecting' }
          http-request set-header X-Forwarded-For %[var(req.client)]
          # Applications behind a CDN may read these instead. A CDN that does not set one passes the visitor's on.
          http-request set-header True-Client-IP %[var(req.client)] if { var(req.true_client) -m found }
          http-request set-header Fastly-Client-IP %[var(req.client)] if { var(req.fastly_client) -m found }
          http-request set-header X-Forwarded-Proto "${SCHEME}"
          # Retry unsafe methods only if the request was never sent.
          http-request disable-l7-retry unless { method GET HEAD OPTIONS }
          # Use the backend named after the host, if routes.cfg defines one.
          use_backend %[req.hdr(host),field(1,:),lower]
          default_backend others
    routes.cfg: |
      # The routes of the proxy in examples/ingress. They do not depend on any application.
      frontend redirect
          bind :8081
          no log
          http-request redirect location https://%[req.hdr(host),field(1,:)]%[pathq] code 308

      backend others
          timeout server "${ROUTER_TIMEOUT}"
          # Despite that timeout, notice within a minute that a node has failed after it got the request.
          option srvtcpka
          srvtcpka-idle 50s
          srvtcpka-intvl 10s
          http-request set-var(txn.host) req.hdr(host),field(1,:),rtrim(.),lower
          # The router logs every request that it answers.
          http-response set-log-level silent
          server-template router 16 "tasks.${ROUTER}:8080"
  container:
    Hostname: proxy-{{.Node.ID}}
    Env:
    - LINGER=45s
    - PROXY_FROM=
    - ROUTER=quorate-ingress_router
    - SCHEME=https
    - LOG_FORMAT=quorate-request %ST %Ta %ts %[var(txn.route),field(1,:)] %HM %[var(txn.host),bytes(0,253),url_enc] %HPO
    - ROUTER_TIMEOUT=3660s
  ports:
    81: 8081
    80: 8080
  placement: {}
- name: quorate-ingress_health
  files:
    common.cfg: |
      # Read by the proxy and by the health service.
      global
          fd-hard-limit 65536
          log stdout format raw local0

      resolvers docker
          nameserver engine 127.0.0.11:53
          # The default of 512 bytes fits only about twenty tasks.
          accepted_payload_size 8192
          # Docker removes a task from DNS two seconds before it sends the stop signal.
          timeout resolve 500ms
          timeout retry 500ms
          # Keep the last addresses while the old task has left DNS and its replacement is not yet listed.
          hold nx 10s
          hold other 10s
          hold refused 10s
          hold timeout 10s

      defaults
          mode http
          log global
          option httplog
          option dontlognull
          option dontlog-normal
          timeout client 60s
          timeout http-request 10s
          timeout server 60s
          timeout tunnel 1h
          # Connections to a failed node hang, and its tasks stay in DNS until Swarm marks it down.
          timeout connect 1s
          balance leastconn
          # Each retry uses a different task.
          retries 8
          option redispatch 1
          retry-on conn-failure empty-response
          # Do not reuse backend connections, because a task may be closing them.
          option http-server-close
          # tcp-ut aborts a request that the task's node does not acknowledge.
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3 tcp-ut 5s
    health.cfg: |
      global
          maxconn 256

      frontend health
          bind :8404
          # A target group that sends PROXY headers sends them with its health checks too.
          bind :8405 accept-proxy
          monitor-uri /health
          monitor fail if { nbsrv(proxies) eq 0 }

      backend proxies
          option httpchk GET /health
          timeout check 4s
          server-template proxy 4 "${PROXY}:8400" inter 1s fall 2
  container:
    Env:
    - PROXY=proxy-{{.Node.ID}}
    StopSignal: SIGTERM
  ports:
    8404: 8404
    8405: 8405
  placement:
    Constraints:
    - node.labels.quorate.ingress==in
