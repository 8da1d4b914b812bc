"""Launch templates, user data and Auto Scaling groups."""
