"""Scheduled and requested runs of jobs."""
