# Example AWS stack. Copy it to Pulumi.<stack>.yaml, set the region, zones and images, and run
# `pulumi stack init <stack> && pulumi up`. In an account that has never used Auto Scaling, first run
# `quorate doctor --fix` to create its service-linked role.
config:
  # Images are regional: this is `region` or one of `copy_to_regions` in images/packer/vars/region.pkrvars.hcl.
  aws:region: us-east-1
  quorate:managers: 5
  quorate:survive: zone
  # aws ec2 describe-availability-zones --query 'AvailabilityZones[].[ZoneId,ZoneName]'
  quorate:zones:
    - use1-az1
    - use1-az2
    - use1-az4
  quorate:egress: per-zone
  quorate:vpcCidr: 10.20.0.0/16
  quorate:overlayCidr: 10.128.0.0/12
  # SSM parameters with the AMI IDs, written by `quorate image build`.
  quorate:image: resolve:ssm:/quorate/images/manager
  quorate:workerImage: resolve:ssm:/quorate/images/worker
  # Each manager uses the first type that has capacity in its zone.
  quorate:managerInstanceTypes:
    - t3.small
    - t3a.small
  quorate:workers:
    - name: general
      min: 3
      max: 9
      desired: 3
      instanceTypes:
        - m7i.large
        - m6i.large
        - m5.large
      labels:
        disk: gp3
    - name: batch
      min: 0
      max: 20
      instanceTypes:
        - c7i.xlarge
        - c6i.xlarge
        - c5.xlarge
      spot: true
      labels:
        interruptible: "true"
  # Optional load balancer for the workers. See `quorate docs networking load-balancers`.
  # quorate:ingress:
  #   - {name: web, port: 80, pools: [general]}
  quorate:tags:
    owner: platform
