FROM python:3.11-slim
WORKDIR /app
COPY --chown=1000 app.py .
USER 1000
EXPOSE 8000
CMD ["python", "app.py"]
