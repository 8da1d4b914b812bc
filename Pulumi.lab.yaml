# The local lab's stack. Run `quorate lab up`, or `eval "$(quorate lab env)"; pulumi up --stack lab`. Nothing
# here is secret: the lab listens on loopback and accepts any key. The salt is for an empty passphrase. Without
# it, `pulumi up` would add one to this file.
encryptionsalt: v1:l0SWQQ4/xrk=:v1:UvQC/XbLt+eA45MN:wnLO7H6HvraoCNznsZ1KCXSqOE2liQ==
config:
  aws:region: us-east-1
  aws:accessKey: lab
  aws:secretKey: lab
  aws:skipCredentialsValidation: true
  aws:skipMetadataApiCheck: true
  aws:skipRegionValidation: true
  aws:endpoints:
    - acm: http://127.0.0.1:4615
      autoscaling: http://127.0.0.1:4615
      dlm: http://127.0.0.1:4615
      dynamodb: http://127.0.0.1:4615
      ec2: http://127.0.0.1:4615
      efs: http://127.0.0.1:4615
      elbv2: http://127.0.0.1:4615
      iam: http://127.0.0.1:4615
      kms: http://127.0.0.1:4615
      logs: http://127.0.0.1:4615
      route53: http://127.0.0.1:4615
      servicequotas: http://127.0.0.1:4615
      ssm: http://127.0.0.1:4615
      sts: http://127.0.0.1:4615
  quorate:managers: 5
  quorate:protect: false
  quorate:survive: zone
  quorate:zones:
    - use1-az1
    - use1-az2
    - use1-az4
  quorate:egress: per-zone
  quorate:vpcCidr: 10.20.0.0/16
  quorate:overlayCidr: 10.128.0.0/12
  quorate:image: ami-785db401
  quorate:managerInstanceType: t3.small
  quorate:workers:
    - name: general
      min: 1
      max: 6
      desired: 3
      instanceTypes:
        - t3.small
        - t3a.small
