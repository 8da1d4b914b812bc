# A file that survives the loss of its task, node and zone. See README.md.
version: "3.8"

services:
  journal:
    image: ${FILES_IMAGE:?an image with busybox}
    # Each task appends its node's name to the file and serves it.
    command:
      - busybox
      - sh
      - -c
      - echo "$$NODE" >>/files/starts.txt && exec busybox httpd -f -p 8080 -h /files
    environment:
      NODE: "{{.Node.Hostname}}"
    init: true
    ports:
      - ${FILES_PORT:-8090}:8080
    volumes:
      # Without nocopy, Docker would populate an empty file system from the image.
      - { type: volume, source: files, target: /files, volume: { nocopy: true } }
    deploy:
      update_config: { order: start-first }

volumes:
  files:
    # Nodes keep a volume's original options, so each file system needs its own volume name.
    name: ${EFS_NAME:?the stack's output efs.dnsName}
    driver_opts:
      # Docker resolves the hostname in addr for type nfs, but not for nfs4.
      type: nfs
      device: ":/"
      o: addr=${EFS_NAME},nfsvers=4.1,rsize=1048576,wsize=1048576,hard,timeo=600,retrans=2,noresvport,nosuid,nodev
