"""A project from Django's own template, with the Compose file that runs it on a laptop."""

import subprocess

from quorate_lab.hosts.builder import builder_host

PASSWORD = "laptop-$ecret-7Qx"
COMPOSE = """\
x-app: &app
  build: .
  env_file: .env
  volumes: [".:/app"]

services:
  web:
    <<: *app
    ports: ["8000:8000"]
    restart: unless-stopped
    depends_on:
      migrate: {condition: service_completed_successfully}
      redis: {condition: service_started}
  migrate:
    <<: *app
    command: python manage.py migrate --noinput
    depends_on:
      db: {condition: service_healthy}
  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    ports: ["5432:5432"]
    volumes: ["pgdata:/var/lib/postgresql/data"]
    healthcheck:
      test: pg_isready -U postgres -t 30
      interval: 2s
      retries: 60
  redis:
    image: redis:7

volumes:
  pgdata:
"""
DOCKERFILE = """\
FROM python:3.11-slim
WORKDIR /app
COPY . .
RUN python -m compileall -q .
CMD ["gunicorn", "--bind", "0.0.0.0:8000", "--workers", "2", "shop.wsgi"]
"""
SETTINGS = """
import os
ALLOWED_HOSTS = [".example.com", "localhost"]
DATABASES["default"] = {
    "ENGINE": "django.db.backends.postgresql", "HOST": "db", "NAME": "postgres", "USER": "postgres",
    "PASSWORD": os.environ["DB_PASSWORD"], "CONN_MAX_AGE": 60,
}
"""
VIEW = """\
from django.contrib.auth.models import Group
from django.http import HttpResponse
from redis import Redis

def home(request):
    if "add" in request.GET:
        Group.objects.create(name=request.GET["add"])
    Redis("redis").incr("visits")
    return HttpResponse(f"release NUMBER, rows: {Group.objects.count()}")
"""


def create_project(developer):
    script = "mkdir /new && cd /new && django-admin startproject shop . && tar -c ."
    command = ["docker", "-H", builder_host(developer.lab.names), "run", "--rm", "python:3.11-slim"]
    archive = subprocess.check_output([*command, "sh", "-c", script])
    subprocess.run(["tar", "-x"], input=archive, cwd=developer.root, check=True)
    settings, urls = ((developer.root / f"shop/{name}.py").read_text() for name in ("settings", "urls"))
    developer.write(
        {
            "compose.yaml": COMPOSE,
            "Dockerfile": DOCKERFILE,
            ".env": f"DB_PASSWORD='{PASSWORD}'\n",
            ".dockerignore": ".env\n",
            "shop/settings.py": settings + SETTINGS,
            "shop/urls.py": f"{urls}from .views import home\nurlpatterns.append(path('', home))\n",
        }
    )
    write_release(developer, 0)


def write_release(developer, number):
    developer.write({"shop/views.py": VIEW.replace("NUMBER", str(number))})
