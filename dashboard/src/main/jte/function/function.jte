@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.function.FunctionPages
@param Visit visit
@param FunctionPages.Details details
!{var function = details.function(); var version = function.version(); var usage = function.usage(); var quota = details.quota(); var path = "/functions/" + function.account() + "/" + function.name();}
@template.layout(visit = visit, title = function.name(), command = "spillway function show " + function.name() + " --account " + function.account(), live = true, content = @`
<p class="path"><a href="/functions">Functions</a> / ${function.account()} /</p>
<div class="title"><h1 class="key">${function.name()}</h1>
@if(visit.hasRole("operator"))
<div class="deeds"><button class="danger" hx-post="${path}/remove" hx-confirm="Remove this function with all its versions?" hx-target="#answer">Remove</button><button data-dialog="test">Test</button><button class="main" data-dialog="deploy">New version</button></div>
@endif
</div>
<div class="answer" id="answer" aria-live="polite"></div>
@if(function.problem() != null)
<p class="notice bad">${Words.capitalize(function.problem())}.</p>
@endif
<dl class="stats">
<div><dt>Runs since startup</dt><dd>${Words.count(usage.runs())}</dd><dd class="muted">${Words.count(usage.rejected())} rejected, ${Words.count(usage.deferred())} deferred</dd></div>
<div class="${usage.failed() > 0 ? "alarm" : null}"><dt>Failed</dt><dd>${Words.count(usage.failed())}</dd></div>
<div><dt>Run time</dt><dd>${FunctionPages.time(usage.millis())}</dd><dd class="muted">${FunctionPages.time(usage.millis() / Math.max(1, usage.runs()))} per run</dd></div>
<div><dt>Peak memory</dt><dd>${Words.size(usage.peakMemoryBytes())}</dd><dd class="muted">of ${Words.size(version.memoryBytes())}</dd></div>
<div><dt>Read</dt><dd>${Words.size(usage.readBytes())}</dd><dd class="muted">${Words.size(usage.writtenBytes())} written</dd></div>
</dl>
<div class="columns">
<section>
<h2>Settings</h2>
<dl class="facts">
<div><dt>Triggers</dt><dd class="key">@for(var on : version.on())<code>${on}</code><br>@endfor${version.on().isEmpty() ? "none" : ""}</dd></div>
<div><dt>Filter</dt><dd class="key">@if(version.filter().isEmpty())none@else<code>${version.filter()}</code>@endif</dd></div>
<div><dt>Permissions</dt><dd class="key">${version.role().isEmpty() ? "its triggers' buckets" : "role " + version.role()}</dd></div>
<div><dt>Environment</dt><dd class="key">${version.environment().isEmpty() ? "none" : String.join(", ", version.environment())}</dd></div>
<div><dt>HTTP hosts</dt><dd class="key">${version.hosts().isEmpty() ? "none" : String.join(", ", version.hosts())}</dd></div>
<div><dt>Limits</dt><dd>${FunctionPages.time(version.timeoutMillis())}, ${Words.size(version.outputBytes())} of output, ${Words.count(version.retries() + 1, "attempt")}</dd></div>
<div><dt>Account quota</dt><dd>${quota.functions()} of ${quota.maxFunctions()} functions, ${Words.size(quota.moduleBytes())} of ${Words.size(quota.maxModuleBytes())}, ${quota.maxRunMillis() == null ? "unlimited run time" : FunctionPages.time(quota.maxRunMillis()) + " per minute"}</dd></div>
</dl>
<button data-dialog="quota">Change quota</button>
</section>
<section>
<h2>Versions</h2>
<table data-plain>
<thead><tr><th scope="col">Version</th><th scope="col">Deployed</th><th scope="col"><span class="unseen">Action</span></th></tr></thead>
<tbody>
@for(var kept : details.versions())
<tr><td>${kept.version()}<br><small title="SHA-256 ${kept.sha256()}">${"%.8s".formatted(kept.sha256())}, ${Words.size(kept.moduleBytes())}</small></td><td>@template.part.time(at = kept.created())</td>
<td class="n">@if(kept.version() == version.version())<span class="badge good">Current</span>@elseif(visit.hasRole("operator"))<button name="version" value="${kept.version()}" hx-post="${path}/rollback" hx-confirm="Deploy the module and settings of version ${kept.version()} again?" hx-target="#answer">Roll back</button>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
</div>
@template.function.work(visit = visit, path = path, work = details.work())
<section id="runs">
<h2>Recent runs</h2>
<nav class="tabs" aria-label="Runs"><ul>
<li><a href="${path}" aria-current="${details.failed() ? null : "page"}">All</a></li>
<li><a href="${path}?failed" aria-current="${details.failed() ? "page" : null}">Failed</a></li>
</ul></nav>
@if(details.runs().isEmpty())
<p class="muted">${visit.hasRole("operator") ? "None since the nodes started." : "Logs may quote objects, so runs need the role operator."}</p>
@else
<table data-plain>
<thead><tr><th scope="col" class="wide">Time</th><th scope="col">Event and log</th><th scope="col">Result</th><th scope="col" class="n wide">Duration</th></tr></thead>
<tbody>
@for(var run : details.runs())
<tr><td class="wide">@template.part.time(at = run.time())<br><small>version ${run.version()}, node ${"%.8s".formatted(run.node())}</small></td>
<td class="key">${run.event()} ${run.object()}<br><small>${run.reason()}</small>@if(!run.log().isEmpty())<details open="${run.log().size() <= 3}"><summary>Log</summary><pre class="function-log">${String.join("\n", run.log())}</pre></details>@endif</td>
<td>@template.function.status(status = run.status())</td><td class="n wide">${FunctionPages.time(run.millis())}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
@template.function.deploy(visit = visit, function = function)
@template.part.operatorDialog(visit = visit, id = "test", title = "Test without effects", action = path + "/test", label = "Run", content = @`
<label class="full">Object <input name="object" autocomplete="off" placeholder="BUCKET/KEY, or empty to run as if scheduled"></label>
<label class="full">Parameters <textarea name="parameters" rows="1" placeholder="KEY=VALUE"></textarea></label>
`)
@template.part.operatorDialog(visit = visit, id = "quota", title = "Quota of account " + function.account(), action = "/functions/quota", label = "Save", content = @`
<input type="hidden" name="account" value="${function.account()}">
<label>Functions <input name="functions" type="number" min="0" placeholder="${quota.maxFunctions()}"></label>
<label>Size of all modules <input name="modules" autocomplete="off" placeholder="${Words.size(quota.maxModuleBytes())}"></label>
<label class="full">Run time per minute on each node <input name="runTime" autocomplete="off" placeholder="10s, or none"></label>
`)
`)
