<!doctype html>
<html lang="en">
<head>
@template.part.head(title = "Logged in")
<meta http-equiv="refresh" content="0; url=/">
</head>
<body>
<main class="login">
<h1>Spillway</h1>
<p><a href="/">Continue to the dashboard</a></p>
</main>
</body>
</html>
