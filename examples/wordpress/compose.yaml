# WordPress with MariaDB Galera, behind examples/ingress. See README.md to bootstrap the database.
version: "3.8"
services:
  wordpress:
    image: ${WORDPRESS_IMAGE:?set it to the example image named all, see examples/README.md}
    command: [sh, -c, "php /etc/wordpress/wait.php && exec apache2 -DFOREGROUND -f /etc/wordpress/apache.conf"]
    user: www-data
    configs:
      - {source: apache, target: /etc/wordpress/apache.conf}
      - {source: settings-v2, target: /etc/wordpress/config-default.php}
      - {source: wait-v2, target: /etc/wordpress/wait.php}
      - {source: connect-v2, target: /var/lib/wordpress/wp-content/db.php}
    secrets: [wordpress-password, wordpress-keys]
    networks: [edge, database]
    # Shut down gracefully.
    stop_signal: SIGWINCH
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
      placement:
        preferences: [{spread: node.labels.quorate.zone}]
      update_config: {order: start-first, delay: 10s}

  dbcluster:
    image: ${WORDPRESS_IMAGE}
    command: [bash, /etc/mysql/member.sh]
    user: mysql
    configs:
      - {source: member, target: /etc/mysql/member.sh}
      - {source: galera, target: /etc/mysql/galera.cnf}
    secrets: [wordpress-password]
    volumes: ["data:/var/lib/mysql"]
    networks: [database]
    # A joining member becomes healthy, and appears in DNS, only after it has synchronized.
    healthcheck:
      test: [CMD, test, -e, /tmp/listed]
      interval: 3s
      start_period: 24h
    stop_grace_period: 2m
    deploy:
      replicas: ${DB_REPLICAS:-1}
      endpoint_mode: ${DB_ENDPOINT_MODE:-vip}
      labels:
        # Every member has a full copy, so `roll` may replace their nodes one at a time.
        quorate.volumes.replicated: data
        # The first member has the only copy until a second one joins.
        quorate.volumes.pinned: data
      placement:
        # Two tasks on one node would share its volume.
        max_replicas_per_node: 1
        preferences: [{spread: node.labels.quorate.zone}]
      update_config: {parallelism: 1, order: stop-first}

networks:
  edge:
    external: true
  database:
    internal: true

volumes:
  data:

secrets:
  wordpress-password: {external: true}
  wordpress-keys: {external: true}

configs:
  apache: {file: apache.conf}
  settings-v2: {file: settings.php}
  wait-v2: {file: wait.php}
  connect-v2: {file: connect.php}
  member: {file: member.sh}
  galera: {file: galera.cnf}
