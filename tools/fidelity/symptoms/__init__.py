"""Checks for the symptoms of configuration defects, with one module per product. `defects.py` runs them."""
