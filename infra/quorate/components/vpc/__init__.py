"""The VPC: subnets, routes, endpoints, flow logs and the nodes' security groups."""
