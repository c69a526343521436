"""Reads buckets from a downloaded Spillway target. It is written from docs/formats alone, and tests those pages."""
