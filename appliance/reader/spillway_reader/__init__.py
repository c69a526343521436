"""Reads buckets from a downloaded target. It is written from docs/internals/formats alone, as their test."""
