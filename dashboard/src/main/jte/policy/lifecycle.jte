<p><strong>This is an S3 lifecycle configuration.</strong> A policy can do the same here.</p>
<p><button type="button" class="main" hx-post="/editor/convert" hx-include="closest form" hx-target="#sheet" hx-swap="outerHTML">Convert to a policy</button></p>
