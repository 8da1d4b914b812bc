"""Build an application's images with BuildKit, and keep them in ECR. Start with images.py."""
