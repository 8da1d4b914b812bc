"""ECR credentials in service specs."""
