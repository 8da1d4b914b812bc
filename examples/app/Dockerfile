FROM python:3.15-slim
# A base image that already has the driver builds offline.
RUN python -c "import psycopg2" 2>/dev/null || pip install --no-cache-dir psycopg2-binary==2.9.13
WORKDIR /app
RUN mkdir uploads && chown 1000 uploads
COPY --chown=1000 app.py .
USER 1000
EXPOSE 8000
CMD ["python", "app.py"]
