@import gg.jte.Content
@import io.spillway.dashboard.Assets
@import io.spillway.dashboard.Visit
@param Visit visit
@param String title
@param String command
@param Content content
<!doctype html>
<html lang="en">
<head>
@template.part.head(title = title)
<script src="${Assets.path("htmx.js")}" defer></script>
<script src="${Assets.path("pages.js")}" defer></script>
</head>
<body hx-headers='{"X-Spillway-Proof":"${visit.proof()}"}'>
<a class="skip" href="#main">Skip to content</a>
<header>
<a class="name" href="/">Spillway</a>
<nav class="wide" aria-label="Pages">@template.part.menu(visit = visit)</nav>
<details class="narrow">
<summary>Menu</summary>
<nav aria-label="Menu">@template.part.menu(visit = visit)</nav>
</details>
<form class="who" hx-post="/logout"><span title="${"Role: " + visit.role()}">${visit.user()}</span> <button class="quiet">Log out</button></form>
</header>
<p id="silent" role="status" hidden></p>
<main id="main">
${content}
</main>
<footer>
<p>The same on the command line: <code>${command}</code></p>
</footer>
<svg class="patterns" width="0" height="0" aria-hidden="true" focusable="false"><defs>
@for(int i = 1; i <= 4; i++)
<pattern id="${"stripes-" + i}" width="8" height="8" patternunits="userSpaceOnUse" patterntransform="rotate(45)"><rect width="8" height="8" class="${"place-" + i}"></rect><rect width="3" height="8" class="gap"></rect></pattern>
@endfor
</defs></svg>
</body>
</html>
