{"hadr": "0.5.0", "format_version": 3, "losses": [], "rows": []}
