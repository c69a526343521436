@import java.util.List
@import io.spillway.admin.FunctionAnswer
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.function.FunctionPages
@param Visit visit
@param List<FunctionAnswer> functions
@template.layout(visit = visit, title = "Functions", command = "spillway function list", content = @`
<div class="title"><h1>Functions</h1><button class="main" data-dialog="deploy">Deploy a function</button></div>
<p class="muted">WebAssembly modules that run on the storage nodes: after a change, on a schedule, or during a GET or PUT.</p>
<section id="now" hx-get="/functions?refresh" hx-trigger="every 10s" hx-select="#now" hx-swap="outerHTML">
@if(functions.isEmpty())
<div class="empty">@template.part.icon(name = "function")<h2>No functions yet</h2><p>Deploy one to make thumbnails, tag uploads or redact downloads.</p></div>
@else
<table>
<thead><tr><th scope="col">Function</th><th scope="col" class="wide">Triggers</th><th scope="col" class="n">Runs</th><th scope="col" class="n">Failed</th><th scope="col" class="n wide">Run time</th><th scope="col" class="n wide">Peak memory</th></tr></thead>
<tbody>
@for(var function : functions)
!{var usage = function.usage();}
<tr><td class="key"><a href="/functions/${function.account()}/${function.name()}">${function.name()}</a> @if(function.problem() != null)<span class="badge bad">Needs attention</span>@endif<br><small>${function.account()}, version ${function.version().version()}</small></td>
<td class="key wide">@for(var on : function.version().on())<div><code>${on}</code></div>@endfor</td>
<td class="n">${Words.count(usage.runs())}</td><td class="n${usage.failed() > 0 ? " alarm" : ""}">${Words.count(usage.failed())}</td><td class="n wide">${FunctionPages.time(usage.millis())}</td><td class="n wide">${Words.size(usage.peakMemoryBytes())}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
@template.function.deploy(visit = visit)
`)
