"""Build an application's images with BuildKit, and keep them in ECR.

images.py           build, check and push; start here
plan.py             decide what to build
bake.py             run `docker buildx bake`
image_checks.py     compare a built image with what its services expect
web_roots.py        find secrets that a web server would offer for download
repositories.py     a stack's ECR repositories; pruning.py deletes their unused images
without_cluster.py  build before the cluster exists
lab_images.py       build and pull for the lab
"""
