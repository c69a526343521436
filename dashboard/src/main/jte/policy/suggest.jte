@import io.spillway.admin.WorkState
@import io.spillway.admin.AdminClient
@import io.spillway.admin.SuggestionAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param SuggestionAnswer found
!{var query = "bucket=" + AdminClient.encode(found.bucket());}
@template.layout(visit = visit, title = "Policies for " + found.bucket(), command = "spillway policy suggest " + Shell.quote(found.bucket()), content = @`
<p class="path"><a href="/insights?${query}">Insights</a> /</p>
<h1 class="key">Policies for ${found.bucket()}</h1>
<div id="suggestions">
@if(found.state() == WorkState.RUNNING)
<p class="muted" role="status" hx-get="/editor/suggestions?${query}" hx-trigger="load delay:600ms" hx-select="#suggestions" hx-target="#suggestions" hx-swap="outerHTML">Scanning: ${Words.count(found.scanned(), "object")} so far.</p>
@else
<ul>@for(var reason : found.reasons())<li>${reason}</li>@endfor</ul>
@for(var one : found.alternatives())
<section>
<div class="title"><h2>${Words.capitalize(one.name())}</h2><a class="button" href="/editor?${query}&suggestion=${one.name()}">Edit the ${one.name()} policy</a></div>
<p>Moves objects to ${found.target()} when <code>${one.condition()}</code>. Idle for that long today: ${Words.size(one.idleBytes())}.</p>
@if(visit.hasRole("author"))<form hx-post="/editor/bill" hx-trigger="load" hx-swap="outerHTML"><input type="hidden" name="text" value="${one.text()}"><input type="hidden" name="readRate" value="${found.readRate()}"></form>@endif
</section>
@endfor
@endif
</div>
`)
