# The results of `router_service` and `node_services` in version 0.6.0, without the image, for the routes of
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
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3
    routes.map: |
      # prefix rank/backend
      closing.example.com/ 1/shop_closing:577c5760
      serial.example.com/ 2/shop_serial:3c0e0a91
    router.cfg: |
      global
          # Room for 64 kB of headers, as in the proxy.
          tune.bufsize 73728
          tune.http.maxhdr 512

      # A connection to a server is kept only with `Connection: keep-alive`. With `http-reuse safe`, a request that arrives
      # on a new connection leaves on a new one. A POST or a retry therefore never meets a closing connection.
      #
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
          http-request set-var(req.path) path
          # The encoding keeps a slash in the host from counting as the start of the path.
          http-request set-var(req.address) var(txn.host),url_enc,concat(,req.path,/)
          http-request set-var(req.rule) var(req.address),map_beg(/etc/haproxy/routes.map)
          acl has_rule var(req.rule) -m found
          http-request set-var(req.wildcard) var(req.address),regsub(^[^./]*,*) if !has_rule
          http-request set-var(req.rule) var(req.wildcard),map_beg(/etc/haproxy/routes.map) if !has_rule
          http-request set-var(txn.route) var(req.rule),field(2,/)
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
          http-reuse safe
          http-request set-header Connection keep-alive if !{ http_first_req }
          # A retry ignores `use-server`, so it gets the only server with a weight, and a new connection.
          use-server first if TRUE
          server first abns@first-attempt no-check weight 0 pool-purge-delay 100ms
          server last abns@last-attempt no-check pool-max-conn 0

      frontend first-attempt
          bind abns@first-attempt
          no log
          # Close the connection, as the task did.
          errorfile 502 /dev/null
          http-request set-var(txn.route) req.hdr(quorate-route)
          http-request del-header Quorate-Route
          use_backend %[var(txn.route)]

      frontend last-attempt
          bind abns@last-attempt
          no log
          http-request set-var(txn.route) req.hdr(quorate-route)
          http-request del-header Quorate-Route
          use_backend %[var(txn.route)]

      backend shop_closing:577c5760
          retry-on conn-failure
          timeout server 60s
          option srvtcpka
          srvtcpka-idle 30s
          srvtcpka-intvl 10s
          srvtcpka-cnt 3
          tcp-request inspect-delay 2s
          tcp-request content accept if { nbsrv gt 0 } || WAIT_END
          http-reuse safe
          http-request set-header Connection keep-alive if !{ http_first_req }
          default-server pool-purge-delay 20ms
          server-template task1- 64 tasks.shop_closing:8000

      backend shop_serial:3c0e0a91
          retry-on conn-failure
          timeout server 60s
          option srvtcpka
          srvtcpka-idle 30s
          srvtcpka-intvl 10s
          srvtcpka-cnt 3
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
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3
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
          # Let clients leave during the grace period. Closing their connections at its end could lose a POST.
          http-after-response set-header Connection close if { stopping } { status ge 200 }
          # Retry unsafe methods only if the request was never sent.
          http-request disable-l7-retry unless { method GET HEAD OPTIONS }
      .if defined(GET_BACKEND)
          # That backend shares connections. It gets only requests that can always be sent again if one is closed.
          acl has_body req.hdr(content-length) -m found
          acl has_body req.hdr(transfer-encoding) -m found
          use_backend "${GET_BACKEND}" if { method GET } HTTP_1.1 !has_body !{ req.hdr(upgrade) -m found }
      .endif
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
          srvtcpka-idle 30s
          srvtcpka-intvl 10s
          srvtcpka-cnt 3
          http-request set-var(txn.host) req.hdr(host),field(1,:),rtrim(.),lower
          # The router logs every request that it answers.
          http-response set-log-level silent
          server-template router 16 "tasks.${ROUTER}:8080"

      # The same for a plain GET, which is sent again if a reused connection turns out to be closed.
      # The name has a colon, so that no Host header selects it.
      backend "${GET_BACKEND}"
          timeout server "${ROUTER_TIMEOUT}"
          option srvtcpka
          srvtcpka-idle 30s
          srvtcpka-intvl 10s
          srvtcpka-cnt 3
          http-request set-var(txn.host) req.hdr(host),field(1,:),rtrim(.),lower
          http-response set-log-level silent
          http-reuse always
          http-request set-header Connection keep-alive
          # A failed node is noticed later on an open connection than on a new one, so close idle ones soon.
          # tcp-ut ends a request that the node does not acknowledge. Without ipv4@, HAProxy ignores it for a name.
          # It suits no backend with uploads, because it also ends a request whose reader pauses.
          server-template router 16 "ipv4@tasks.${ROUTER}:8080" pool-purge-delay 50ms tcp-ut 2s
  container:
    Hostname: proxy-{{.Node.ID}}
    Env:
    - LINGER=45s
    - PROXY_FROM=
    - ROUTER=quorate-ingress_router
    - SCHEME=https
    - LOG_FORMAT=quorate-request %ST %Ta %ts %[var(txn.route),field(1,:)] %HM %[var(txn.host),bytes(0,253),url_enc] %HPO
    - ROUTER_TIMEOUT=3660s
    - GET_BACKEND=routers:reused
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
          default-server resolvers docker resolve-prefer ipv4 init-addr none check inter 2s rise 1 fall 3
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
