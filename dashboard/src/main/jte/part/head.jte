@import io.spillway.dashboard.Assets
@param String title
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="htmx-config" content='{"includeIndicatorStyles":false,"allowEval":false,"disableInheritance":true,"historyCacheSize":0,"responseHandling":[{"code":"204","swap":false},{"code":"...","swap":true}]}'>
<title>${title} – Spillway</title>
<link rel="icon" href="${Assets.path("icon.svg")}">
<link rel="stylesheet" href="${Assets.path("style.css")}">
