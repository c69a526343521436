@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.function.FunctionWorkPages
@param Visit visit
@param String path
@param FunctionWorkPages.Work work
@if(work.events() != null)
!{var letters = work.events().deadLetters(); var shown = letters.stream().limit(20).toList();}
<section id="dead-letters">
<h2>Backlog and dead letters</h2>
<p>${work.events().backlog() == 0 ? "No backlog" : "A backlog of " + Words.count(work.events().backlog(), "change") + ", " + Words.duration(java.time.Duration.ofSeconds(work.events().lagSeconds())) + " behind"}.
${letters.isEmpty() ? "No dead letters" : Words.count(letters.size(), "dead letter")}${shown.size() < letters.size() ? ", of which the oldest " + shown.size() + " are shown" : ""}.</p>
@if(!letters.isEmpty())
<table data-plain>
<thead><tr><th scope="col" class="wide">Time</th><th scope="col">Event and reason</th><th scope="col" class="n wide">Attempts</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var letter : shown)
<tr><td class="wide">@template.part.time(at = letter.time())</td><td class="key">${letter.event()} ${letter.path()}<br><small>${letter.reason()}</small></td><td class="n wide">${letter.attempts()}</td>
<td class="n">@if(letter.retrying())<span class="badge">Retrying</span>@elseif(letter.retryable())<button hx-post="${path}/dead-letters/${letter.id()}/retry" hx-target="next .answer">Retry</button>@endif
<button hx-post="${path}/dead-letters/${letter.id()}/drop" hx-target="next .answer">Drop</button></td></tr>
@endfor
</tbody>
</table>
<div class="deeds"><button hx-post="${path}/dead-letters/all/retry" hx-target="next .answer">Retry all</button><button class="danger" hx-post="${path}/dead-letters/all/drop" hx-confirm="Drop all dead letters? Their events will not be processed." hx-target="next .answer">Drop all</button></div>
<div class="answer" aria-live="polite"></div>
@endif
</section>
@endif
<section id="batches">
<h2>Batches</h2>
@template.function.batches(visit = visit, path = path, batches = work.batches())
<button data-dialog="batch">New batch</button>
<div class="answer" aria-live="polite"></div>
</section>
@template.part.operatorDialog(visit = visit, id = "batch", title = "Run on existing objects", action = path + "/batches", label = "Estimate", content = @`
<label class="full">Objects <input name="path" required autocomplete="off" placeholder="BUCKET or BUCKET/PREFIX"></label>
<label class="full">Filter <input name="filter" autocomplete="off" placeholder="object.extension == 'jpg'"></label>
`)
