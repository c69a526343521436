@import gg.jte.Content
@import io.spillway.dashboard.Assets
@import io.spillway.dashboard.Visit
@import java.time.ZoneId
@param Visit visit
@param String title
@param String command
@param boolean live = false
@param Content content
<!doctype html>
<html lang="en">
<head>
@template.part.head(title = title)
<script src="${Assets.path("htmx.js")}" defer></script>
<script src="${Assets.path("pages.js")}" defer></script>
</head>
<body data-zone="${ZoneId.systemDefault().getId()}" hx-inherit="hx-headers" hx-headers='{"X-Spillway-Proof":"${visit.proof()}","X-Spillway-Namespace":"${visit.namespace().value()}"}'>
<a class="skip" href="#main">Skip to content</a>
<div class="frame">
<header><div class="sidebar">
<a class="brand" href="/"><img src="${Assets.path("icon.svg")}" alt="" width="26" height="26">Spillway</a>
<nav aria-label="Pages">@template.part.menu(visit = visit)</nav>
<details class="narrow">
<summary>Menu</summary>
<nav aria-label="Menu">@template.part.menu(visit = visit)</nav>
</details>
<form class="who" hx-post="/logout"><span title="${visit.user()}">${visit.user()}<small>${visit.role()}</small></span> <button class="quiet">Log out</button></form>
</div></header>
<div class="content">
<p id="silent" class="notice bad" role="status" hidden></p>
<main id="main" data-live="${live ? "yes" : null}">
@if(!visit.namespace().isDefault() && !visit.isTenant())
<p class="notice">Namespace <strong>${visit.namespace().value()}</strong>. <a href="/namespaces">Select another</a></p>
@endif
${content}
</main>
<footer>
<p>Command line: <code>${command}${visit.namespace().isDefault() || visit.isTenant() || !command.startsWith("spillway ") ? "" : " --namespace " + visit.namespace()}</code></p>
</footer>
</div>
</div>
<svg class="patterns" width="0" height="0" aria-hidden="true" focusable="false"><defs>
@template.part.icons()
@for(int i = 1; i <= 4; i++)
<pattern id="${"stripes-" + i}" width="8" height="8" patternunits="userSpaceOnUse" patterntransform="rotate(45)"><rect width="8" height="8" class="${"place-" + i}"></rect><rect width="3" height="8" class="gap"></rect></pattern>
@endfor
</defs></svg>
</body>
</html>
